// The rules for identity tokens, and the files that they name. Machines keep them in one folder next to kvnode.yaml.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using Kv.Common.Net;

namespace Kv.PowerShell.Remote;

internal sealed class IdentityFiles
{
    public const string Key = "identity-file";
    public const string Value = "identity/" + RulesName;

    private const string RulesName = "identities.yaml";

    /// <param name="paths">The rules, followed by the other files.</param>
    /// <exception cref="IOException">A file is unreadable or too large, or two have the same
    /// name.</exception>
    public IdentityFiles(string[] paths)
    {
        foreach (var path in paths)
        {
            var name = Contents.Count == 0 ? RulesName : Path.GetFileName(path);
            if (Contents.ContainsKey(name))
            {
                throw new IOException($"Two files would be named {name}. Specify the rules first.");
            }

            Contents[name] = BoundedInput.ReadBytes(path);
        }
    }

    /// <summary>The bytes of the files by name.</summary>
    public Dictionary<string, byte[]> Contents { get; } = [];

    public static bool HasProblem(string metrics) => !metrics.Contains("\nkv_identity_problems 0\n");

    public bool IsOn(MachineFacts machine) => Contents.All(file =>
        machine.IdentityFiles.TryGetValue(file.Key, out var there) && there.SequenceEqual(file.Value));

    /// <summary>Returns the files that a machine will have.</summary>
    public Dictionary<string, byte[]> For(MachineFacts machine) => machine.IdentityFiles
        .Where(file => !Contents.ContainsKey(file.Key))
        .Concat(Contents)
        .ToDictionary(file => file.Key, file => file.Value);

    public bool IsInUse(string metrics)
    {
        using var sha = SHA256.Create();
        var hash = sha.ComputeHash(Contents[RulesName])
            .Take(4)
            .Aggregate(0L, static (sum, part) => (sum << 8) | part);
        return metrics.Contains(FormattableString.Invariant($"\nkv_identity_file_hash {hash}\n"));
    }
}
