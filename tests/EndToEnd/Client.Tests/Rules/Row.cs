using System.Text.Json;

namespace Kv.Client.Tests.Rules;

/// <summary>One form of a command that writes keys.</summary>
/// <param name="Text">The command as a user writes it.</param>
internal abstract record Row(string Surface, string Text, Effect Effect)
{
    /// <summary>The name under which the product lists the command.</summary>
    public abstract string Command { get; }

    /// <summary>Whether it writes its items one by one, and so may take several revisions.</summary>
    public bool Streams { get; init; }

    /// <summary>Whether PowerShell may hide from the drive that the items belong to one command.</summary>
    public bool MayBeUnlinked { get; init; }

    /// <summary>Whether the caller can try to pass a comment.</summary>
    public virtual bool CanTryComment => true;

    /// <summary>Runs the command as its users do.</summary>
    public abstract Task<Reply> RunAsync(RuleCluster cluster, Scene scene, Trial trial);

    public sealed override string ToString() => $"{Surface}: {Text}";
}

/// <summary>The circumstances of one run.</summary>
internal sealed record Trial
{
    public string User { get; init; } = "root";

    public bool IsAmongTasks { get; init; } = true;

    /// <summary>What another client does after the command's reads, and before its first write.</summary>
    public Func<Scene, Task>? BeforeWrite { get; init; }

    public bool HasComment { get; init; }

    /// <summary>Builds the script around a command of PowerShell.</summary>
    public Func<string, string> Script { get; init; } = command => command;

    /// <summary>The contents of the file that a command of PowerShell reads.</summary>
    public string Json { get; init; } = JsonSerializer.Serialize(Scene.Settings);
}

/// <summary>What the caller of a command sees.</summary>
/// <param name="Error">Null if the command has succeeded.</param>
internal sealed record Reply(string? Error)
{
    public string Warnings { get; init; } = "";

    /// <summary>Whether the caller's next statement runs. For kvctl, that is a shell with set -e.</summary>
    public bool Continues { get; init; } = Error is null;
}
