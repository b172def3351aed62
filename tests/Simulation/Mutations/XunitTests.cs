using System.Collections.Concurrent;
using System.Reflection;
using System.Text.RegularExpressions;
using Xunit;
using Xunit.Runner.Common;
using Xunit.Sdk;
using Xunit.v3;

namespace Kv.Mutations;

/// <summary>Runs single xunit tests in this process.</summary>
internal static class XunitTests
{
    /// <summary>Returns the tests whose names match. Each returns why it has failed, or null.</summary>
    public static Dictionary<string, Func<string?>> Of(Assembly assembly, string filter)
    {
        TestContext.SetForInitialization(null, diagnosticMessages: false, internalDiagnosticMessages: false);
        var xunit = new XunitTestFramework();
        var executor = xunit.GetExecutor(assembly);
        var options = TestFrameworkOptions.ForDiscovery(new() { PreEnumerateTheories = true });
        List<ITestCase> found = [];
        xunit.GetDiscoverer(assembly).Find(Add, options).AsTask().Wait();
        return found.Where(test => Regex.IsMatch(test.TestCaseDisplayName, filter))
            .GroupBy(test => test.TestCaseDisplayName)
            .ToDictionary(cases => cases.Key, Func<string?> (cases) => () => Run(executor, [.. cases]));

        ValueTask<bool> Add(ITestCase test)
        {
            found.Add(test);
            return ValueTask.FromResult(true);
        }
    }

    private static string? Run(ITestFrameworkExecutor executor, ITestCase[] cases)
    {
        var failures = new Failures();
        executor.RunTestCases(cases, failures, TestFrameworkOptions.ForExecution(new())).AsTask().Wait();
        return failures.Messages.FirstOrDefault();
    }

    private sealed class Failures : IMessageSink
    {
        public ConcurrentQueue<string> Messages { get; } = [];

        public bool OnMessage(IMessageSinkMessage message)
        {
            if (message is IErrorMetadata failure)
            {
                Messages.Enqueue(failure.Messages[^1]);
            }

            return true;
        }
    }
}
