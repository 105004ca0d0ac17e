"""Writes the results of access_trial.py into results.md, and its settings into docs/reference/kafka-logins.md.

A generated block stands between `<!-- NAME -->` and `<!-- end NAME -->`. A table keeps the rows of clients that did not
run. The settings come from the code that the trial runs, so the page cannot show others.
"""
import re
import textwrap

from access_clients import CLIENTS, MECHANISMS, Login, java_settings, librdkafka_settings, properties
from access_site import ADDRESS
from access_trial import MISTAKES
from builds import HERE

REPORT = HERE / "results.md"
SETTINGS = HERE.parent.parent / "docs/reference/kafka-logins.md"
SOURCES = {"franz-go": ("go", "go/access/franz/main.go", ""), "Sarama": ("go", "go/access/sarama/main.go", ""),
           "kafka-go": ("go", "go/access/segmentio/main.go", ""),
           "oauth_cb": ("python", "python/access.py", " of confluent-debian"),
           "kafka-python": ("python", "python/access.py", " of python"),
           "aiokafka": ("python", "python/access.py", " of aio"),
           "KafkaJS": ("js", "js/access.js", " of kafkajs"), "platformatic": ("js", "js/access.js", " of platformatic")}
# These parts of a report differ from run to run, or only repeat the place.
NOISE = [(r"\[(main|Thread-\d+|kafka-[^]]*)\] \w+ [\w.]+ - (\[[^]]*\] )?", ""), (r"^%\d\|[\d.]+\|\w+\|[^|]*\| ", ""),
         (r"\[thrd:[^]]*\]: ", ""), (r"(sasl_)?(ssl|plaintext)://[\w.:]+/\w+: ", ""),
         (r" ?\(after \d+ms in [^)]*\)", ""),
         (r"<\w+Connection [^<>]*(<\w+>) \[.*?\]>", r"\1"),
         (r"<Kafka\w+Transport \[.*?\]>: ", ""), (r"\{'.', .*\}", "{...}"),
         (r"192\.0\.2\.2:\d+", "CLIENT"), (r" \(_ssl\.c:\d+\)", "")]
LONGEST_REPORT = 260


def with_block(page, name, make):
    """`make` takes the old text of the block and returns the new one."""
    before, old, after = re.fullmatch(rf"(.*<!-- {name} -->\n)(.*)(<!-- end {name} -->.*)", page, re.DOTALL).groups()
    return before + make(old) + after


def with_rows(page, name, columns, rows):
    def table(old):
        lines = {line.split("|")[1].strip(): line for line in old.splitlines()[2:]}
        lines |= {title: f"| {title} | {' | '.join(cells)} |" for title, cells in rows.items()}
        head = [f"| client | {' | '.join(columns)} |", "|---" * (len(columns) + 1) + "|"]
        return "\n".join(head + [lines[client.title] for client in CLIENTS if client.title in lines]) + "\n"
    return with_block(page, name, table)


def quoted(text):
    for pattern, replacement in NOISE:
        text = re.sub(pattern, replacement, text)
    text = textwrap.shorten(text, LONGEST_REPORT, placeholder=" ...")
    return "`" + text.replace("`", "'").replace("|", "\\|") + "`"


def cell(report):
    if report is None:
        return "failed"
    error, logged = report
    return quoted(error) + (f"<br>in its log: {quoted(logged)}" if logged else "")


def excerpt(language, path, which):
    marked = rf"(?://|#) settings{which}\n(.*?)[ \t]*(?://|#) end settings"
    parts = re.findall(marked, (HERE / path).read_text(), re.DOTALL)
    code = "\n\n".join(textwrap.dedent(part).strip() for part in parts)
    return f"```{language}\n{code.expandtabs(4)}\n```\n"


def settings_file(settings):
    """SCRAM's settings in full, and for the other mechanisms what differs."""
    scram, plain, oidc = (settings(Login(ADDRESS, mechanism, "billing", "SECRET", "/etc/billing/ca.pem"))
                          for mechanism in ("SCRAM-SHA-512", "PLAIN", "OAUTHBEARER"))
    common = {name: value for name, value in scram.items() if oidc.get(name) == value}
    text = properties(common)
    for title, own in (("SCRAM", scram), ("or PLAIN", plain), ("or OIDC", oidc)):
        text += f"\n# {title}\n" + properties({name: value for name, value in own.items() if name not in common})
    return f"```properties\n{text}```\n"


def summary(result):
    reported = sum(report is not None for report in result.reports.values())
    return [*(result.logins.get(mechanism, "") for mechanism in MECHANISMS), f"{reported} of {len(MISTAKES)}"]


def write(results):
    """Takes {title: access_trial.Result}."""
    page = SETTINGS.read_text()
    blocks = {name: excerpt(*source) for name, source in SOURCES.items()}
    blocks |= {"librdkafka": settings_file(librdkafka_settings), "Java": settings_file(java_settings)}
    for name, text in blocks.items():
        page = with_block(page, name, lambda _: text)
    SETTINGS.write_text(page)
    rows = {title: summary(result) for title, result in results.items()}
    page = with_rows(REPORT.read_text(), "access", [*MECHANISMS, "mistakes reported"], rows)
    for mistake in MISTAKES:
        rows = {title: [cell(result.reports[mistake.title])] for title, result in results.items()}
        page = with_rows(page, mistake.title, ["what it reports"], rows)
    REPORT.write_text(page)
