using System.Text;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Where tasks are stored. The prefix <c>kv-tasks/NAME/</c> has the task's record and, during a run,
/// the claim on the lock <c>kv-tasks/NAME</c>.</summary>
internal static class TaskKeys
{
    public const string Root = "kv-tasks/";

    private const string RecordName = "/record";
    private const int NameLengthMax = 100;

    /// <summary>The range with the keys of all tasks.</summary>
    public static readonly RangeRequest All = StartingWith("");

    /// <exception cref="FormatException">The name is invalid.</exception>
    public static string Check(string name) => IsName(name)
        ? name
        : throw new FormatException($"The task name '{name}' is invalid. Use 1 to {NameLengthMax} letters, "
            + "digits, dots, hyphens and underscores.");

    public static byte[] Record(string name) => Encoding.UTF8.GetBytes(Root + name + RecordName);

    public static bool IsRecord(byte[] key) =>
        All.Contains(key) && NameOf(key) is { } name && key.SequenceEqual(Record(name));

    public static byte[] Claim(string name, long lease) => Encoding.UTF8.GetBytes($"{Root}{name}/{lease:x}");

    public static RangeRequest Of(string name) => StartingWith(name + "/");

    /// <summary>Returns the keys of all tasks whose names have a prefix.</summary>
    public static RangeRequest StartingWith(string prefix)
    {
        var start = Encoding.UTF8.GetBytes(Root + prefix);
        return new() { Key = start, RangeEnd = KeyBytes.PrefixEnd(start) };
    }

    /// <summary>Returns the task that a key belongs to; null if there is none.</summary>
    public static string? NameOf(byte[] key) =>
        Encoding.UTF8.GetString(key).Split('/') is { Length: > 2 } parts
        && parts[0] + "/" == Root && IsName(parts[1])
            ? parts[1]
            : null;

    /// <summary>With a slash, the prefix and the lock of one task could contain those of another.</summary>
    private static bool IsName(string name) => name.Length is > 0 and <= NameLengthMax
        && name.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_');
}
