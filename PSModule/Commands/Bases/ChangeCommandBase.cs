using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>A cmdlet whose writes have a comment.</summary>
internal interface ICommented
{
    string? Comment { get; }
}

/// <summary>Base class of the cmdlets that change many keys in one revision.</summary>
public abstract class ChangeCommandBase : KvConnectedCommandBase, ICommented
{
    /// <summary>The maximum number of differences in a prompt.</summary>
    private const int ShownMax = 20;

    /// <summary>Why the change is made, such as the id of a commit. Get-KvChange shows it.</summary>
    [Parameter]
    [CommentText]
    public string? Comment { get; set; }

    /// <summary>Writes a change that is too large for one revision in several. Other clients can then see a
    /// part of it, and a failure can interrupt it.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter NonAtomic { get; set; }

    /// <summary>Allows one revision to send watchers more than 4 MiB, including previous values. That stops
    /// the watches of etcd clients with gRPC's default limit.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Large { get; set; }

    /// <summary>The way out of a conflict, if repeating the command would fail again.</summary>
    private protected virtual string? ConflictAdvice => null;

    private protected ChangeWriter NewWriter() =>
        Used.Client.NewWriter(maySplit: NonAtomic, allowsLarge: Large);

    /// <summary>Runs a step of a change, and adds the outcome of the change to its errors.</summary>
    private protected T Run<T>(ChangeWriter writer, Func<KvCall, Task<T>> step)
    {
        try
        {
            return Send((_, call) => step(call));
        }
        catch (KvException failure)
        {
            throw KvConflictException.Explain(
                failure, writer.Progress, "To allow several revisions, add -NonAtomic.", ConflictAdvice);
        }
        catch (PipelineStoppedException) when (writer.Progress is { } progress)
        {
            // A stopped pipeline has no streams.
            Host.UI.WriteWarningLine(progress);
            throw;
        }
    }

    private protected KeyChange PlanChange(Intent intent)
    {
        var writer = NewWriter();
        var change = Run(writer, call => writer.PlanAsync(intent, call));
        if (change.OwnKeysLeftOut > 0)
        {
            WriteVerbose($"Keys of locks, elections and tasks that are left out: {change.OwnKeysLeftOut}.");
        }

        return change;
    }

    /// <summary>Fails if the cluster would refuse a change. A review may run under a user who only
    /// reads.</summary>
    private protected void Check(KeyChange change, bool isForOtherUser = false)
    {
        try
        {
            var writer = NewWriter();
            Run(writer, call => writer.CheckAsync(change, call));
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied)
        {
            Action<string> write = isForOtherUser ? WriteVerbose : WriteWarning;
            write($"The real run needs a user who may write these keys: {denied.Message}");
        }
    }

    /// <summary>Shows the differences in the prompt or for -WhatIf, and has them written.</summary>
    private protected void Apply(Review review)
    {
        var (target, summary) = (Printable.Text(review.Target), review.Summary);
        if (review.Change.Differences.Count == 0)
        {
            Say(review.WhenEmpty ?? $"There is nothing to do: all {review.Total} keys match {target}.");
        }
        else if (ShouldProcess(
            $"Update the keys of {Used} to match {target}: {summary}.",
            $"{Shown(review)}Change keys of {Used}: {summary}?",
            MyInvocation.MyCommand.Name,
            out var reason))
        {
            var writer = NewWriter();
            var written = Run(writer, call => writer.WriteAsync(review.Change, call));
            Emit(review, review.PassThru ? written : []);
            Say($"{Printable.Text(review.WhenDone ?? target)}: {summary}.");
        }
        else if (reason == ShouldProcessReason.WhatIf)
        {
            Emit(review, review.Change.Differences);
            Check(review.Change);
        }
    }

    private protected void Emit(Review review, IEnumerable<Difference> differences)
    {
        foreach (var difference in differences)
        {
            WriteObject(review.Describe(difference));
        }
    }

    private static string Shown(Review review)
    {
        var lines = review.Change.Differences.Take(ShownMax).Select(review.Describe).Select(static d =>
        {
            var arrow = d.Change == KvDifferenceType.Changed ? " -> " : string.Empty;
            return $"{d.Change} {d.KeyText}: {d.BeforeText}{arrow}{d.AfterText}\n";
        });
        var rest = review.Change.Differences.Count - ShownMax;
        return string.Concat(lines) + (rest > 0 ? $"and {rest} more, which -WhatIf shows\n" : string.Empty);
    }
}

/// <summary>A change as the user sees it.</summary>
/// <param name="Change">The differences to write.</param>
/// <param name="Target">The name of the new state in messages.</param>
/// <param name="Total">The number of keys in the new state.</param>
/// <param name="PassThru">Whether to return the written differences.</param>
/// <param name="ShowsValues">Whether the differences mask no plain value.</param>
internal sealed record Review(KeyChange Change, string Target, int Total, bool PassThru, bool ShowsValues)
{
    public Func<Difference, KvDifference> Describe { get; init; } =
        one => new KvDifference(one.Before, one.After, ValueForm.Text, ShowsValues);

    /// <summary>Replaces the target in the report of the written change.</summary>
    public string? WhenDone { get; init; }

    /// <summary>Replaces the report for a change without differences.</summary>
    public string? WhenEmpty { get; init; }

    public string Summary
    {
        get
        {
            var added = Change.Differences.Count(static one => one.Before is null);
            var removed = Change.Differences.Count(static one => one.After is null);
            return $"{added} added, {Change.Differences.Count - added - removed} changed, {removed} removed";
        }
    }
}
