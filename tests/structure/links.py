"""Checks the links in Markdown files: relative paths must exist, and so must the headings that anchors name. The pages
under docs/ that sources, comments and messages name must exist too, and the manual's index must list every page.
check_structure.py calls it.
"""
import os
import re
import subprocess

LINK = re.compile(r"\[[^\]]*\]\(([^)\s]+)\)")
PAGE = re.compile(r"\bdocs/[\w/-]+\.md\b(?:#[\w-]+)?")
EXTERNAL = re.compile(r"[a-z][a-z0-9+.-]*:")
INDEX = "docs/README.md"


def prose(text):
    """Returns the lines that are not code."""
    fence = None
    for line in text.splitlines():
        mark = re.match(r"\s*(`{3,}|~{3,})", line)
        if mark and fence is None:
            fence = mark.group(1)
        elif mark and mark.group(1).startswith(fence):
            fence = None
        elif fence is None:
            yield line


def anchors(text):
    """Returns the anchors that GitHub gives to the headings: lower
    case, no punctuation, `-` for spaces, `-1` for a second one."""
    found = {}
    for line in prose(text):
        heading = re.match(r"#{1,6}\s+(.*?)\s*#*$", line)
        if heading:
            shown = re.sub(r"\[([^\]]*)\]\([^)]*\)", r"\1", heading.group(1)).lower()
            anchor = re.sub(r"[^\w\- ]", "", shown).replace(" ", "-")
            found[anchor] = found.get(anchor, -1) + 1
    return {anchor if n == 0 else f"{anchor}-{n}" for anchor, count in found.items() for n in range(count + 1)}


def exists(named, texts):
    page, _, anchor = named.partition("#")
    return page in texts and (not anchor or anchor in anchors(texts[page]))


def unlisted_pages(texts):
    listed = {f"docs/{link}" for line in prose(texts[INDEX]) if re.match(r"\||\d+\. ", line) for link in LINK.findall(line)}
    return [path for path in texts if PAGE.fullmatch(path) and path not in listed | {INDEX}]


def check_links(root):
    """Returns a message for each link without a target, and for each page that the index does not list."""
    files = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=root, capture_output=True, text=True,
                           check=True).stdout.splitlines()
    texts = {}
    for path in files:
        if os.path.isfile(os.path.join(root, path)) and not path.startswith("tests/fuzz/corpus/"):
            with open(os.path.join(root, path), encoding="utf-8", errors="replace") as file:
                texts[path] = file.read()
    problems = [f"{INDEX}: its table does not list {page}" for page in unlisted_pages(texts)]
    for path, text in texts.items():
        problems += [f"{path}: there is no {page}" for page in sorted(set(PAGE.findall(text))) if not exists(page, texts)]
        if not path.endswith(".md"):
            continue
        for link in LINK.findall("\n".join(re.sub(r"`[^`]*`", "", line) for line in prose(text))):
            target, _, anchor = link.partition("#")
            if EXTERNAL.match(link):
                continue
            to = os.path.normpath(os.path.join(os.path.dirname(path), target)) if target else path
            if not os.path.exists(os.path.join(root, to)):
                problems.append(f"{path}: the link to {link} leads nowhere: there is no {to}")
            elif anchor and anchor not in anchors(texts.get(to, "")):
                problems.append(f"{path}: the link to {link} leads nowhere: {to} has no heading #{anchor}")
    return problems
