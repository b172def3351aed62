using System.Text;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Keys;

/// <summary>Where tasks are stored. The prefix <c>kv-tasks/NAME/</c> has the task's record, the pages with
/// its earlier runs, the output of its latest failure and, during a run, the claim on the lock
/// <c>kv-tasks/NAME</c>.</summary>
internal static class TaskKeys
{
    public const string Root = "kv-tasks/";

    /// <summary>The maximum number of keys that Kv stores for one task.</summary>
    public const int CountMax = 10;

    private const string RecordName = "/record";
    private const string OutputName = "/output";
    private const string PagesName = "/runs/";
    private const int NameLengthMax = 100;

    /// <summary>The range with the keys of all tasks.</summary>
    public static readonly RangeRequest All = StartingWith("");

    /// <exception cref="FormatException">The name is invalid.</exception>
    public static string Check(string name) => IsName(name)
        ? name
        : throw new FormatException($"The task name '{name}' is invalid. Use 1 to {NameLengthMax} letters, "
            + "digits, dots, hyphens and underscores.");

    public static byte[] Record(string name) => Encoding.UTF8.GetBytes(Root + name + RecordName);

    public static byte[] Output(string name) => Encoding.UTF8.GetBytes(Root + name + OutputName);

    public static byte[] Page(string name, long number) =>
        Encoding.UTF8.GetBytes(FormattableString.Invariant($"{Root}{name}{PagesName}{number}"));

    public static bool IsRecord(byte[] key) => PartOf(key) == RecordName;

    public static bool IsOutput(byte[] key) => PartOf(key) == OutputName;

    public static bool IsPage(byte[] key) => IsPage(PartOf(key));

    /// <summary>Returns whether a key is a record, a page or an output.</summary>
    public static bool IsOwn(byte[] key) =>
        PartOf(key) is { } part && (part is RecordName or OutputName || IsPage(part));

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

    /// <summary>Returns the rest of a key after the name of its task; null for a key of no task.</summary>
    private static string? PartOf(byte[] key) => All.Contains(key) && NameOf(key) is { } name
        ? Encoding.UTF8.GetString(key).Substring(Root.Length + name.Length)
        : null;

    private static bool IsPage(string? part) => part?.Length > PagesName.Length
        && part.StartsWith(PagesName, StringComparison.Ordinal)
        && part.Skip(PagesName.Length).All(digit => digit is >= '0' and <= '9');

    /// <summary>With a slash, the prefix and the lock of one task could contain those of another.</summary>
    private static bool IsName(string name) => name.Length is > 0 and <= NameLengthMax
        && name.All(c => char.IsLetterOrDigit(c) || c is '.' or '-' or '_');
}
