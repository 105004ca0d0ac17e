"""The checks take their settings and commands from the manual, so that its pages stay true."""
import re

from builds import HERE

APPLICATIONS = HERE.parent.parent / "docs/develop/kafka-applications.md"
MOVE = HERE.parent.parent / "docs/operate/from-kafka.md"


def blocks(page, heading, language):
    section = page.read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(rf"^ *```{language}\n(.*?)^ *```", section, re.MULTILINE | re.DOTALL)
