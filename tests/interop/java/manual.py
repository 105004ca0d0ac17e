"""Runs the Java program of the manual's page on Kafka clients: `manual.py ADDRESS [NAME]`. $CLASSPATH has the client."""
import pathlib
import re
import subprocess
import sys
import tempfile

ADDRESS, ONLY = sys.argv[1], "".join(sys.argv[2:])
PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/develop/kafka-clients.md"

if ONLY in "manual":
    [program] = re.findall(r"```java\n(.*?)```", PAGE.read_text(), re.DOTALL)
    with tempfile.TemporaryDirectory() as folder:
        source = pathlib.Path(folder, "Payments.java")
        source.write_text(program.replace("127.0.0.1:9092", ADDRESS))
        for _ in range(2):  # without the commit, the second run would print two records
            done = subprocess.run(["java", "-XX:TieredStopAtLevel=1", str(source)], capture_output=True, text=True)
            if done.returncode != 0 or done.stdout.splitlines() != re.findall(r"// prints (.*)", program):
                sys.exit(f"FAILED manual: {done.stdout}{done.stderr[-4000:]}")
    print("ok manual")
