# One seat layout for every train: 4 coaches of second class, with 60 seats each. `railkv start --feed` uses this file when no layout
# file is given. china-high-speed.yaml documents the format.
layouts:
  four-coaches:
    coaches:
      - { coach: 1-4, class: second, rows: 15, letters: ABCD, windows: AD, aisles: BC }

rules:
  - { layout: four-coaches }
