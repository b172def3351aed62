using System.Diagnostics;
using System.Reflection;
using Kv.Node.Console;
using Kv.Node.Diagnostics;
using Kv.Node.Storage.Backups;
using Kv.Node.Tests.Http;
using Xunit;

namespace Kv.Node.Tests.Diagnostics;

/// <summary>Exceptions that no component expects neither end the node nor the component's work.</summary>
public sealed class FaultBarrierTests
{
    [Fact]
    [Trait("Tier", "extended")]
    public async Task The_backup_reports_a_bug_and_tries_again()
    {
        await using var node = await RunningNode.StartAsync(backup: DispatchProxy.Create<IBackupStore, BrokenStore>());

        await Eventually.Holds(() => Failures(node, "backup") >= 2 || node.Engine.Fault.IsCompleted, "the upload is repeated");

        Assert.False(node.Engine.Fault.IsCompleted);
        await Eventually.Holds(() => node.Engine.Backups!.Report.Problem == "planted bug", "the status has the reason");
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task The_timer_of_the_console_survives_a_bug()
    {
        await using var node = await RunningNode.StartAsync();

        await using var stats = new NodeStats(
            node.Engine.Context, store: null!, node.Engine.Raft, node.Engine.Leadership, node.Engine.Health, TimeProvider.System);

        await Eventually.Holds(() => Failures(node, "console") >= 2, "the timer runs again");
        Assert.False(node.Engine.Fault.IsCompleted);
    }

    [Fact]
    public void A_failing_trace_listener_does_not_reach_the_caller()
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == Tracing.Name,
            Sample = (ref options) => options.Name switch
            {
                "fails to start" => throw new ArithmeticException(),
                "fails to end" => ActivitySamplingResult.AllData,
                _ => ActivitySamplingResult.None,
            },
            ActivityStopped = _ => throw new ArithmeticException(),
        };
        ActivitySource.AddActivityListener(listener);

        Assert.Null(Tracing.StartPart("fails to start"));
        var span = Tracing.StartPart("fails to end")!;
        Tracing.End(span);
        Assert.True(span.IsStopped);
    }

    private static double Failures(RunningNode node, string component) => node.Engine.Context.Metrics.AuxiliaryFailures.WithLabels(component).Value;

    public class BrokenStore : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (targetMethod!.ReturnType.IsAssignableTo(typeof(Task)))
            {
                throw new ArithmeticException("planted bug");
            }

            return targetMethod.ReturnType == typeof(string) ? "" : Array.Empty<string>();
        }
    }
}
