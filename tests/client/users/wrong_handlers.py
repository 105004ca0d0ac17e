#!/usr/bin/env python3
"""wrong_handlers.py COMPILER INCLUDE: each wrong handler gets one error, which says how to write it."""
import subprocess
import sys

WRONG = [("subscribe", "[](sluice::Batch) {}"), ("subscribe", "[](const sluice::Record&) { return true; }"),
         ("work", "[](const sluice::Record&) {}"), ("work", "[](sluice::Job) { return 0; }"), ("work", "17"),
         ("process", "[](const sluice::Record&) {}"), ("process", "[](const sluice::Record&, sluice::Transaction&) { return true; }"),
         ("serve", "[] {}")]
calls = "".join(f"  client.{call}({{}}, {handler}).forget();\n" for call, handler in WRONG)
done = subprocess.run([sys.argv[1], "-std=c++20", "-fsyntax-only", "-I", sys.argv[2], "-xc++", "-"], text=True, capture_output=True,
                      input=f"#include <sluice/sluice.h>\nvoid use(sluice::Client client) {{\n{calls}}}\n", check=False)
errors = [line.partition("the handler of ")[2].partition("() takes")[0] for line in done.stderr.splitlines() if "error: " in line]
assert sorted(errors) == sorted(call for call, _ in WRONG), done.stderr
