# SPDX-License-Identifier: GPL-3.0-or-later
---
- name: Look into the chart
  ansible.builtin.command:
    argv: [tar, --extract, --to-stdout, --file, "{{ __artifact_mirror_chart }}", --wildcards, "*/{{ item }}.yaml"]
  loop: [Chart, values]
  register: __artifact_mirror_look
  changed_when: false

# An archive that has its checksum beside it is whole: that is written last.
- name: Fetch its container image
  ansible.builtin.shell:
    cmd: |
      set -eu
      rm -f "$ARCHIVE" "$ARCHIVE.partial"
      skopeo copy --override-os linux --override-arch {{ item | quote }} "docker://$IMAGE" "docker-archive:$ARCHIVE.partial:$IMAGE"
      chmod 0644 "$ARCHIVE.partial"
      mv "$ARCHIVE.partial" "$ARCHIVE"
      cd "$(dirname "$ARCHIVE")"
      sha256sum "$(basename "$ARCHIVE")" > "$ARCHIVE.sha256"
    creates: "{{ __artifact_mirror_archive }}.sha256"
  loop: "{{ artifact_mirror_architectures }}"
  environment:
    ARCHIVE: "{{ __artifact_mirror_archive }}"
    IMAGE: "{{ __artifact_mirror_values.image.repository }}:{{ __artifact_mirror_values.image.tag or __artifact_mirror_about.appVersion }}"
  vars:
    __artifact_mirror_archive: "{{ __artifact_mirror_chart | regex_replace('\\.tgz$', '') }}.{{ item }}.tar"
    __artifact_mirror_about: "{{ __artifact_mirror_look.results[0].stdout | from_yaml }}"
    __artifact_mirror_values: "{{ __artifact_mirror_look.results[1].stdout | from_yaml }}"
