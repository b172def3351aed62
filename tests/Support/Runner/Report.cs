using System.Globalization;
using System.Xml;
using System.Xml.Linq;

namespace Runner;

/// <summary>The result of a job. A failed step counts as one failed test.</summary>
internal sealed record Report(int Passed, IReadOnlyList<string> Failures, IReadOnlyList<string> Slowest)
{
    private const int SlowSeconds = 20;

    public static Report OfStep(string name, int exitCode, string[] log) => new(0, exitCode == 0 ? [] : [Failure(name, log.TakeLast(20))], []);

    /// <summary>Reads a report of dotnet test, or one in NUnit's format. A suite that ended early or ran no tests has failed.</summary>
    public static Report OfSuite(string name, int exitCode, string[] log, string xml)
    {
        var tests = (
            from test in Parse(xml).Descendants()
            where test.Name.LocalName is "UnitTestResult" or "test-case"
            let outcome = (string?)(test.Attribute("outcome") ?? test.Attribute("result"))
            select (
                Name: (string)(test.Attribute("testName") ?? test.Attribute("name"))!,
                HasPassed: outcome is "Passed" or "Success",
                HasFailed: outcome is "Failed" or "Failure" or "Error",
                Seconds: (double?)test.Attribute("time") ?? TimeSpan.Parse((string?)test.Attribute("duration") ?? "0", CultureInfo.InvariantCulture).TotalSeconds,
                Message: test.Descendants().FirstOrDefault(part => part.Name.LocalName is "Message" or "message")?.Value ?? "")).ToList();
        var passed = tests.Count(test => test.HasPassed);
        var failures = tests.Where(test => test.HasFailed).Select(test => Failure(test.Name, test.Message.Split('\n').Take(5))).ToList();
        var slowest = tests.Where(test => test.Seconds > SlowSeconds).OrderByDescending(test => test.Seconds).Take(2);
        return new(
            passed,
            failures.Count == 0 && (exitCode != 0 || passed == 0) ? OfStep($"{name} ended early", 1, log).Failures : failures,
            [.. slowest.Select(test => $"      {test.Seconds:0} s: {test.Name.Split('(')[0]}")]);
    }

    private static string Failure(string name, IEnumerable<string> lines) => string.Join("\n    ", [$"FAILED: {name}", .. lines]);

    /// <summary>A suite that is killed leaves no report, or half of one.</summary>
    private static XDocument Parse(string xml)
    {
        try
        {
            using var reader = XmlReader.Create(new StringReader(xml), new() { CheckCharacters = false });
            return XDocument.Load(reader);
        }
        catch (XmlException)
        {
            return new();
        }
    }
}
