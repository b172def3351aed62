using Google.Protobuf;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Commands;

/// <summary>The range of keys that a command refers to.</summary>
internal static class KeyRange
{
    /// <summary>Refuses an empty key or range end, which comes from an unset variable. As a prefix, it would
    /// select all keys.</summary>
    /// <param name="forAll">The command that selects all keys on purpose.</param>
    /// <exception cref="CtlException">A word is empty.</exception>
    public static void RefuseEmpty(string[] words, string forAll) => Invocation.Require(
        !words.Contains("") || ProgramName.IsEtcdctl,
        $"a key is empty: check that its variable is set; to select all keys, use \"{forAll}\"");

    /// <summary>Returns the key or prefix for one of kvctl's own commands that has no use for a star. The
    /// commands of etcdctl take each character as a part of the key.</summary>
    /// <exception cref="CtlException">The text has a star.</exception>
    public static Selection WithoutStar(string text)
    {
        var selection = Selection.Parse(text);
        Invocation.Require(
            !selection.HasStar,
            $"this command takes no pattern such as '{KeyText.Printable(text)}': use --prefix without a "
            + $"star. {Selection.Escape}");
        return selection;
    }

    /// <summary>Returns the range for the flag --all.</summary>
    /// <param name="hasOtherSelection">Whether there is also a key, or a flag that needs one.</param>
    /// <exception cref="CtlException">There is another selection.</exception>
    public static (ByteString Key, ByteString End) All(bool hasOtherSelection)
    {
        Invocation.Require(!hasOtherSelection, "--all cannot be used with a key, or with a flag for a key");
        return Of("", null, isPrefix: true, isFromKey: false);
    }

    /// <summary>Returns the first key and the range end for the given words and flags.</summary>
    public static (ByteString Key, ByteString End) Of(string key, string? end, bool isPrefix, bool isFromKey)
    {
        var first = KvText.Encode(key);
        if (!isPrefix && !isFromKey)
        {
            return (first.ToWire(), RawText.Encode(end ?? ""));
        }

        var last = isPrefix ? KeyBytes.PrefixEnd(first) : KeyBytes.Open;
        return (KeyBytes.PrefixStart(first).ToWire(), last.ToWire());
    }
}
