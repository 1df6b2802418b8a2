# SPDX-License-Identifier: GPL-3.0-or-later
---
argument_specs:
  main:
    short_description: Copy what a cluster downloads, and serve it
    description:
      - >-
        Fetches files and the container images of Helm charts into a folder, each under the path of its own URL, and shows
        the folder by HTTP. Nothing in the folder is ever deleted.
      - >-
        The playbook C(slipway.cluster.mirror) knows what a specification needs and calls this role with it.
    options:
      artifact_mirror_dir:
        description: The folder.
        type: path
        default: /srv/slipway-mirror
      artifact_mirror_files:
        description: Files, as M(slipway.cluster.mirror_files) takes them.
        type: list
        elements: dict
        default: []
        options:
          url:
            description: Where the file is.
            type: str
            required: true
          checksum:
            description: Its checksum.
            type: str
          checksum_url:
            description: A list that its checksum is in.
            type: str
      artifact_mirror_texts:
        description: Small texts by the URL that stands for each.
        type: dict
        default: {}
      artifact_mirror_charts:
        description: >-
          URLs of kured's chart or one like it (C(values.yaml) names one image by C(image.repository)) among
          O(artifact_mirror_files). Its container image is kept beside it, as an archive that RKE2 imports.
        type: list
        elements: str
        default: []
      artifact_mirror_architectures:
        description: Those for which the images of O(artifact_mirror_charts) are fetched.
        type: list
        elements: str
        default: [amd64]
      artifact_mirror_images:
        description: Archives of container images, which RKE2 imports. Paths are below O(artifact_mirror_dir).
        type: list
        elements: dict
        default: []
        options:
          archive:
            description: Path of the archive.
            type: str
            required: true
          image:
            description: An image for it, with its registry and tag.
            type: str
          manifest:
            description: Path of a manifest among O(artifact_mirror_files), whose workloads' images it gets.
            type: str
          architecture:
            description: Of its images; without it, V(amd64).
            type: str
      artifact_mirror_port:
        description: Port of the web server; 0 leaves serving the folder to you.
        type: int
        default: 8080
