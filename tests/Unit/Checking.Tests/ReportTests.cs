using Xunit;

namespace Checking.Tests;

/// <summary>Tests how scripts/test.sh and test.ps1 count.</summary>
public sealed class ReportTests
{
    [Theory]
    [InlineData("<r><test-case result='Success'/><UnitTestResult outcome='Passed'/></r>", 0, 2, 0)]
    [InlineData("<r><test-case result='Success'/><test-case result='Failure'/><UnitTestResult outcome='Failed'/></r>", 1, 1, 2)]
    [InlineData("<r><test-case result='Success'/></r>", 1, 1, 1)]
    [InlineData("", 0, 0, 1)]
    public void A_suite_also_fails_if_it_ends_early_or_runs_no_tests(string xml, int exitCode, int passed, int failed)
    {
        var report = Runner.Report.OfSuite("suite", exitCode, [], xml);
        Assert.Equal((passed, failed), (report.Passed, report.Failures.Count));
    }
}
