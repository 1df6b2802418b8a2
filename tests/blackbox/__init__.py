# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the commands of the README and the getting-started guides the way a new user does.

    with User(prepare(), echo=sys.stdout) as user:
        guide = ProxmoxGuide(user, ProxmoxAccess(host, ca_file, password), download_urls(images, releases))
        guide.install()
        guide.declare()
        guide.create_token()
        guide.site()

- `pages` extracts code blocks from Markdown.
- `artifacts` builds the tarball and fetches the wheels. Nothing else needs the network.
- `user` runs commands in the shell of an unprivileged user with an empty home directory.
- `substitutions` defines what may differ from the pages: addresses, credentials and download URLs.
- `guides` has one method for each documented step.
- `loopback` serves a simulated Proxmox VE without root, and `tour` is `make try`.
"""
