# SPDX-License-Identifier: GPL-3.0-or-later
# Run `make help` to list the targets.
SHELL := bash
.DEFAULT_GOAL := help
.PHONY: help try demo demo-down check generate test test-e2e coverage test-long bench lab-shell build docs rke2-keys release clean

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / {printf "  %-11s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

try: ## Create the VMs of a cluster on a simulated Proxmox VE; needs no root
	@exec tests/tools/try

demo: ## Follow the getting-started guide in the lab; needs root; PLAIN=1: no ansible.cfg; REAL=1 or REAL=URL: real RKE2
	@setpriv --pdeathsig TERM tests/lab/demo $(if $(PLAIN),--no-ansible-cfg) $(if $(REAL),--releases $(filter-out 1,$(REAL)))

demo-down: ## Remove every trace of the demo (not the caches)
	@tests/lab/demo --down

check: ## Quick check: lint the changed files, run the pure tests and those closest to the change
	@tests/tools/stages check

generate: ## Regenerate docs/spec.md, argument specs, role READMEs and option tables
	@tests/tools/venv >/dev/null && for script in tests/unit/spec_docs/generate.py \
	  tests/unit/awx/awx_docs.py tests/tools/role_readme.py; do .venv/bin/python $$script || exit; done

test: ## Lint, sanity, unit and functional tests; needs no root; STAGE=name runs one stage
	@tests/tools/stages $(or $(STAGE),test)

test-e2e: ## End-to-end tests on lab machines; needs root on Debian; STAGE=name runs one stage
	@tests/tools/stages $(or $(STAGE),e2e)

coverage: ## Print and check the combined coverage of the last `make test` and `make test-e2e`
	@tests/tools/stages coverage

test-long: ## Long tests: more ansible-core releases, the full fault matrix, benchmarks; needs root and hours
	@tests/tools/stages $(or $(STAGE),long)

bench: ## Compare speed with community.proxmox on the simulator; QUICK=1 is shorter
	@tests/bench/run $(if $(QUICK),--quick)

lab-shell: ## Open a shell in the lab's network
	@tests/lab/lab exec bash

build: ## Build the collection's tarball in build/
	@tests/tools/venv >/dev/null && tests/tools/package

docs: ## Build the documentation site in build/site
	@tests/tools/venv >/dev/null && .venv/bin/python tests/tools/docsite/build.py

rke2-keys: ## Update the tables of RKE2, k3s and Kubernetes options; RKE2= and K3S= take a URL or a clone with tags
	@tests/tools/venv >/dev/null && .venv/bin/python tests/tools/rke2_keys.py $(RKE2) $(K3S) \
	  && .venv/bin/python tests/tools/feature_gates.py

release: ## VERSION=1.0.0: changelog, tarball, Galaxy's checks, commit and tag; pushes nothing
	@tests/tools/release "$(VERSION)"

clean: ## Remove build products of this checkout
	@rm -rf build .ansible .mypy_cache .ruff_cache .hypothesis
