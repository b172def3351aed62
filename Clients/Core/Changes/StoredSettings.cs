using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Settings;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Treats the stored keys as a layer below the files of a sync or an import. The files must replace
/// no key that would remain.</summary>
internal sealed class StoredSettings(SettingTree files)
{
    /// <summary>A secret may be a part of an item in a list, but no value of the files may hide it.</summary>
    private SettingTree Values =>
        field ??= new(files.Settings.Where(setting => setting.Row is not null), files.Separator);

    public bool IsReplaced(KeyValue row) => files.FindReplacement(NameOf(row)) is not null;

    /// <param name="remaining">The stored keys that the change neither writes nor removes.</param>
    /// <exception cref="PlanRefusal">One of them contradicts the files.</exception>
    public void RequireAgreement(IEnumerable<KeyValue> remaining)
    {
        var replaced = remaining.Where(row => !OwnKeys.Contains(row) && IsReplaced(row)).ToList();
        // -Delete would not resolve these two kinds, so their errors come first.
        replaced.FindAll(IsSecret).ForEach(RequireRoomForSecret);
        replaced.FindAll(row => row.Lease != 0).ForEach(RequireRoomForExpiring);
        var plain = replaced.Where(row => row.Lease == 0 && !IsSecret(row));
        if (plain.FirstOrDefault(row => !files.IsSkipped(NameOf(row))) is { } key)
        {
            var message = Describe(files.FindReplacement(NameOf(key))!);
            throw new PlanRefusal(FailureKind.NeedsRemoval, RpcCode.FailedPrecondition, message, key);
        }
    }

    private static string Describe(Replacement replacement)
    {
        var (key, name) = (replacement.Earlier.Key, replacement.Later.Key);
        return replacement switch
        {
            { IsSpelledAlike: false, Later.IsDoubtful: false } =>
                $"The stored key '{key}' and the new key '{name}' {replacement.Relation}.",
            { Place: Place.Below, Later.Kind: SettingKind.List } =>
                $"The stored key '{key}' is not in the file's list '{name}', so the two would be mixed.",
            { Place: not Place.Above, Later.Kind: SettingKind.Null } =>
                $"The file sets '{name}' to null, but the key '{key}' has a stored value.",
            { Place: Place.Below } =>
                $"The file gives '{name}' one value, but the stored key '{key}' would keep it a section.",
            _ => $"The file makes '{key}' a section or a list, but that key has a stored value.",
        };
    }

    private static PlanRefusal Invalid(string message) =>
        new(FailureKind.Invalid, RpcCode.FailedPrecondition, message);

    /// <summary>No sync removes a secret, so it cannot make such a statement of the files true.</summary>
    private void RequireRoomForSecret(KeyValue secret)
    {
        var key = NameOf(secret);
        if (files.RulesOut(key))
        {
            throw Invalid(
                $"The key '{key}' is a secret, which a sync or an import never removes, but the files set it "
                + "to null, or their list has no such item. Remove the secret first. To keep it, leave its "
                + "name out of the files, and write {} for a section or item with only secrets.");
        }

        if (Values.FindReplacement(key) is { } hiding)
        {
            throw Invalid(
                $"{Describe(hiding)} The stored key is a secret, which a sync or an import never removes. "
                + $"Leave '{hiding.Later.Key}' out, or remove the secret first.");
        }
    }

    /// <summary>Programs may register below a value or a list, because an export can leave their keys out.
    /// But no export writes a null.</summary>
    private void RequireRoomForExpiring(KeyValue expiring)
    {
        var key = NameOf(expiring);
        if (files.RulesOut(key) && files.ListOf(key) is null)
        {
            throw Invalid(
                $"The key '{key}' expires, so it belongs to a running program, but the files set it or its "
                + "section to null. Remove the key first. To keep it, leave its name out of the files, and "
                + "write {} for a section with only expiring keys.");
        }

        if (Values.FindReplacement(key) is { Place: Place.Same } hiding)
        {
            throw Invalid(
                $"{Describe(hiding)} The stored key expires, so it belongs to a running program. Leave "
                + $"'{hiding.Later.Key}' out, or remove the stored key first.");
        }
    }
}
