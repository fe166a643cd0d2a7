# Reads Surefire's XML reports, and prints the slowest classes, the skipped and the failed tests, and the counts. Exits with
# status 1 if a test has failed, or if ALLOWED_SKIPS is set and that file does not list a skipped test.

function attribute(name,    value)
{
    value = match($0, "[ \n]" name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    gsub(/&#10;/, " ", value)
    gsub(/&quot;/, "\"", value)
    gsub(/&apos;/, "'", value)
    gsub(/&lt;/, "<", value)
    gsub(/&gt;/, ">", value)
    gsub(/&amp;/, "\\&", value)
    return value
}

# Each line of the list is "CLASS: REASON" or "CLASS.METHOD: REASON", where REASON is a part of the test's reason.
function is_allowed(test, reason,    line, name)
{
    for (line in allowed)
    {
        name = substr(line, 1, index(line, ": ") - 1)
        if (index(test, name) == 1 && substr(test, length(name) + 1) !~ /^[A-Za-z0-9]/ &&
            index(reason, substr(line, length(name) + 3)))
        {
            return 1
        }
    }

    return list == ""
}

function print_slowest(    count, class, longest)
{
    printf "\nSlowest classes:\n"
    for (count = 0; count < slowest; count++)
    {
        longest = ""
        for (class in seconds) if (longest == "" || seconds[class] > seconds[longest]) longest = class
        if (longest == "") return
        printf "  %6.1f s  %s\n", seconds[longest], longest
        delete seconds[longest]
    }
}

function print_section(heading, lines)
{
    if (lines != "") printf "\n%s:\n%s", heading, lines
}

BEGIN {
    list = ENVIRON["ALLOWED_SKIPS"]
    while (list != "" && (getline line <list) > 0) if (line ~ /^[^#].*: ./) allowed[line] = 1
    RS = "<"
}

# Stack traces and the output of tests may look like XML. The reason for a failed assumption is in its stack trace.
is_text || /^!\[CDATA\[/ {
    if (is_skipped && reason == "")
    {
        reason = $0
        sub(/(\n|\]\]>).*/, "", reason)
        sub(/^[^ ]* ?/, "", reason)
    }

    is_text = !/\]\]>/
    next
}

is_skipped {
    is_skipped = 0
    sub(/^Assumption failed: /, "", reason)
    line = "  " test ": " (reason == "" ? "no reason given" : reason) "\n"
    if (is_allowed(test, reason)) skips = skips line
    else forbidden_skips = forbidden_skips line
}

/^testsuite[ \n]/ { seconds[attribute("name")] += attribute("time") }

/^testcase[ \n]/ {
    tests++
    test = attribute("classname") (attribute("name") == "" ? "" : "." attribute("name"))
}

/^skipped/ {
    skipped++
    is_skipped = 1
    reason = attribute("message")
}

# A test that passes only when Surefire repeats it is reported as flaky, and has failed too.
/^(failure|error|flaky)/ && last_failed != tests {
    last_failed = tests
    failed++
    failures = failures "  " test "\n"
}

END {
    if (slowest > 0) print_slowest()
    print_section("Skipped", skips)
    print_section("Skipped, but not listed in " list ", which fails the run", forbidden_skips)
    print_section("Failed", failures)
    # Start with a newline: Maven prints a colour code without a line end, even when colours are disabled.
    printf "\n%d passed, %d failed, %d skipped\n", tests - failed - skipped, failed, skipped
    exit (failed > 0 || forbidden_skips != "")
}
