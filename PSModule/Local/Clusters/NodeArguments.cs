using System.IO;
using Kv.PowerShell.Model;
using Newtonsoft.Json;

namespace Kv.PowerShell.Local;

/// <summary>The flags that a user has given to a local node with -ArgumentList. They are kept for its later
/// starts, in a private file, because they may contain passwords.</summary>
internal sealed class NodeArguments(IEnumerable<string> words)
{
    /// <summary>Repeating this flag would remove the members that have been added since.</summary>
    private const string OneTimeFlag = "force-new-cluster";

    /// <summary>Each flag with its value, if that is a separate word.</summary>
    private readonly List<List<string>> _flags = Group(words);

    public string[] Words => [.. _flags.SelectMany(static flag => flag)];

    /// <summary>The flags without their values, for messages.</summary>
    public string[] Names => [.. _flags.Select(static flag => "--" + NameOf(flag))];

    /// <exception cref="IOException">The file is unreadable or damaged.</exception>
    public static NodeArguments Read(KvNode node)
    {
        var path = PathOf(node);
        if (!File.Exists(path))
        {
            return new([]);
        }

        try
        {
            return new(JsonConvert.DeserializeObject<string[]>(File.ReadAllText(path))
                ?? throw new JsonException("It is empty."));
        }
        catch (JsonException problem)
        {
            throw new IOException(
                $"The file '{path}' with the flags of {node.Name} is damaged. Start the node with "
                + "-ResetArgumentList, and pass its flags again.",
                problem);
        }
    }

    public static void Delete(KvNode node) => File.Delete(PathOf(node));

    /// <summary>Returns null if the flag is missing or has no value.</summary>
    public string? ValueOf(string name) => _flags.FindLast(flag => NameOf(flag) == name) is { } found
        ? found.ElementAtOrDefault(1) ?? found[0].Split(['='], 2).ElementAtOrDefault(1)
        : null;

    /// <summary>Compares the flags in any order.</summary>
    public bool IsSameAs(NodeArguments other) => new HashSet<string>(Texts()).SetEquals(other.Texts());

    /// <summary>Adds flags, which replace those of the same name.</summary>
    public NodeArguments With(NodeArguments newer) => new(
        _flags.Where(flag => !newer.Has(NameOf(flag))).SelectMany(static flag => flag).Concat(newer.Words));

    public NodeArguments Without(string name) =>
        new(_flags.Where(flag => NameOf(flag) != name).SelectMany(static flag => flag));

    /// <summary>Keeps these flags for the later starts of a node.</summary>
    public void Save(KvNode node)
    {
        var kept = Without(OneTimeFlag).Words;
        if (kept.Length == 0)
        {
            Delete(node);
            return;
        }

        var text = JsonConvert.SerializeObject(kept) + "\n";
        AtomicFile.Write(PathOf(node), mayReplace: true, part =>
        {
            File.WriteAllText(part, text);
            return part;
        });
    }

    private IEnumerable<string> Texts() =>
        _flags.Select(static flag => string.Join("=", flag).TrimStart('-'));

    private bool Has(string name) => _flags.Exists(flag => NameOf(flag) == name);

    private static string PathOf(KvNode node) => Path.Combine(node.ClusterPath, node.Name + ".flags");

    private static string NameOf(List<string> flag) => flag[0].TrimStart('-').Split('=')[0];

    /// <summary>A word with a dash and a letter starts a flag. A negative number is a value.</summary>
    private static List<List<string>> Group(IEnumerable<string> words)
    {
        var flags = new List<List<string>>();
        foreach (var word in words)
        {
            var isFlag = word.StartsWith("-", StringComparison.Ordinal)
                && char.IsLetter(word.TrimStart('-').FirstOrDefault());
            if (isFlag || flags.Count == 0)
            {
                flags.Add([]);
            }

            flags[flags.Count - 1].Add(word);
        }

        return flags;
    }
}
