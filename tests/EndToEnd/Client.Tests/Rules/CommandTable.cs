using System.Runtime.CompilerServices;
using System.Text;
using static Kv.Client.Tests.Rules.Effect;

namespace Kv.Client.Tests.Rules;

/// <summary>Each command that writes keys, on each surface. <see cref="Scene"/> explains the names.</summary>
internal static class CommandTable
{
    private const string All = "Get-KvKey $app/ -Prefix";
    private const string NewName = "-Destination { $_.Key.Replace($app, $copy) }";
    private const string Items = "Get-ChildItem kv:/$app";
    private const string OnDrive = "Set-Location kv:/; ";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static Row[] Rows { get; } =
    [
        Module("Set-KvKey $app/a new", Put),
        Module("'new' | Set-KvKey $app/a", Put),
        Module("Set-KvKey $app/a new -IfModRevision $deployed", PutIfUnchanged),
        Module("Set-KvKey $app/d new -IfAbsent", Create),
        Streaming(Module("$csv | ConvertFrom-Csv | Set-KvKey", PutSettings)),
        Streaming(Module("$csv | ConvertFrom-Csv | Set-KvKey -Batch 2", PutSettings)),
        Streaming(Module("$csv | ConvertFrom-Csv | Set-KvKey -PassThru", PutSettings)),
        Streaming(Module($"{All} | Set-KvKey -Value new", Overwrite("new", recurses: true))),
        Module("Update-KvKey $app/a { \"${_}new\" }", Append("")),
        Streaming(Module($"{All} | Update-KvKey -ScriptBlock {{ 'new' }}", Overwrite("new", recurses: true))),
        Module("Remove-KvKey $app/a", Remove),
        Module("Remove-KvKey $app/ -Prefix -Force", RemoveFolder),
        Module("Remove-KvKey $app/* -Force", RemoveFolder),
        Module("Remove-KvKey $app/?* -Force", RemoveFolder),
        Module("Remove-KvKey -From $app/ -To ${app}0 -Force", RemoveFolder),
        Streaming(Module($"{All} | Remove-KvKey", RemoveFolder)),
        Streaming(Module($"{All} -KeysOnly | Remove-KvKey", RemoveFolder)),
        Streaming(Module($"{Items} -Recurse | Where-Object Version | Remove-KvKey", RemoveFolder)),
        Module("Get-Item kv:/kv-tasks/$finishedTask/record | Remove-KvKey", OwnKeysOnly),
        Module("Copy-KvKey $app/a $copy/a", Copy),
        Module("Copy-KvKey $app/ $copy/ -Prefix", CopyEach),
        Module($"{All} | Copy-KvKey {NewName}", CopyEach),
        Module("Rename-KvKey $app/a $copy/a", Move),
        Module("Rename-KvKey $app/ $copy/ -Prefix", MoveFolder),
        Module("Rename-KvKey $app/* $copy/* -Prefix -NonAtomic", MoveFolder),
        Module($"{All} | Rename-KvKey {NewName}", MoveEach),
        Module("Import-KvKey $file -Prefix $app/", Import),
        Module("Get-Item $file | Import-KvKey -Prefix $app/", Import),
        Module("Sync-KvKey $file $app/", Import),
        Module("Sync-KvKey $file $app/ -Delete", Sync),
        Module("Sync-KvKey $file $app/ -Delete -OutPlan $plan; Sync-KvKey -Plan $plan", Sync),
        Module(
            $"{All} -Revision $past | Where-Object LeaseId -EQ 0 | Sync-KvKey -Prefix $app/ -Delete",
            Restore),
        Module("Sync-KvKey -SourcePrefix $app-old/ $app/ -Delete", SyncFromNeighbour),
        Module("Restore-KvKey $app/a -Revision $past -Confirm:$false", RestoreKey),
        Module("Restore-KvKey $app/ -Revision $past -Confirm:$false", Restore),
        Module(
            $"{All} | Where-Object Key -NE $app/c | Restore-KvKey -Revision $past -Confirm:$false",
            RestoreKey),
        Module("Get-KvChange $app/ | Select-Object -First 1 | Undo-KvChange", Undo),
        Module("Invoke-KvTransaction -Then (New-KvOperation Remove $app/a)", Remove),
        Module("New-KvOperation Put $app/a new | Invoke-KvTransaction", Put),
        Module("Remove-KvLease $lease -Confirm:$false", RemoveExpiring),
        Module("Lock-KvResource $freeLock", OwnKeysOnly),
        Module("Use-KvLock $freeLock { }", OwnKeysOnly),
        Module($"Unlock-KvResource $ownedLock -Owner {Scene.LockOwner}", OwnKeysOnly),
        Module("Enter-KvElection $freeLock me", OwnKeysOnly),
        Module("Invoke-KvTask $newTask -Schedule '@daily' -Now -ScriptBlock { }", OwnKeysOnly),
        Module("Restart-KvTask $finishedTask -Confirm:$false", OwnKeysOnly),
        Module("Suspend-KvTask $finishedTask", OwnKeysOnly),
        Module("Resume-KvTask $suspendedTask", OwnKeysOnly),
        Module("Remove-KvTask $finishedTask -Confirm:$false", OwnKeysOnly),

        Drive("New-Item kv:/$app/d -Value new", Create),
        Drive("Set-Item kv:/$app/a new", Put),
        Streaming(Drive("Set-Item kv:/$app/* new -Exclude list", Overwrite("new", recurses: false))),
        Drive("Clear-Item kv:/$app/a", Clear),
        Streaming(Drive("Clear-Item kv:/$app/* -Exclude list", Overwrite("", recurses: false))),
        Drive("Set-Content kv:/$app/a new", Put),
        Drive("'new' | Set-Content kv:/$app/a", Put),
        Streaming(Drive("Set-Content kv:/$app/* new -Exclude list", Overwrite("new", recurses: false))),
        Drive("Add-Content kv:/$app/a new", Append("\n")),
        Drive("Remove-Item kv:/$app/a", Remove),
        Drive("Remove-Item kv:/$app -Recurse", RemoveFolder),
        Streaming(Drive("Remove-Item kv:/$app/* -Recurse", RemoveFolder)),
        Streaming(Drive($"{OnDrive}{Items} | Remove-Item -Recurse", RemoveFolder)),
        Unlinked(Drive($"{Items} | Remove-Item -Recurse", RemoveFolder)),
        Unlinked(Drive($"{All} | Remove-Item", RemoveFolder)),
        Unlinked(Drive($"{All} -KeysOnly | Remove-Item", RemoveFolder)),
        Unlinked(Drive($"{All} | Set-Content -Value new", Overwrite("new", recurses: true))),
        Drive("Copy-Item kv:/$app/a kv:/$copy/a", Copy),
        Drive("Copy-Item kv:/$app kv:/$copy -Recurse", CopyEach),
        Streaming(Drive("Copy-Item kv:/$app/* kv:/$copy/ -Recurse", CopyEach)),
        Streaming(Drive($"{OnDrive}{Items} | Copy-Item -Destination kv:/$copy/ -Recurse", CopyEach)),
        Unlinked(Drive($"{Items} | Copy-Item -Destination kv:/$copy/ -Recurse", CopyEach)),
        Drive("Move-Item kv:/$app/a kv:/$copy/a", Move),
        Drive("Move-Item kv:/$app kv:/$copy", MoveFolder),
        Streaming(Drive("Move-Item kv:/$app/* kv:/$copy/", MoveEach)),
        Streaming(Drive($"{OnDrive}{Items} | Move-Item -Destination kv:/$copy/", MoveEach)),
        Unlinked(Drive($"{Items} | Move-Item -Destination kv:/$copy/", MoveEach)),
        Drive("Rename-Item kv:/$app kv:/$copy", MoveFolder),

        new KvctlRow("put $app/a new", Put),
        new KvctlRow("secret put $app/d", PutSecret) { Input = "new\n" },
        new KvctlRow("secret put --file=$app/d=$newFile", PutSecret),
        new KvctlRow("del $app/a", Remove),
        new KvctlRow("del $app/ --prefix", RemoveFolder),
        new KvctlRow("del $app/ $app0 --range", RemoveFolder),
        new KvctlRow("txn", PutIfUnchanged) { Input = "value(\"$app/a\") = \"old\"\n\nput $app/a new\n\n\n" },
        new KvctlRow("lease revoke $lease", RemoveExpiring),
        new KvctlRow("lock $freeLock -- $program version", OwnKeysOnly),
        new KvctlRow("task run $newTask --schedule=@daily --now -- $program version", OwnKeysOnly),
        new KvctlRow("task restart $finishedTask", OwnKeysOnly),
        new KvctlRow("task suspend $finishedTask", OwnKeysOnly),
        new KvctlRow("task resume $suspendedTask", OwnKeysOnly),
        new KvctlRow("task remove $finishedTask", OwnKeysOnly),

        Library((kv, at, _) => kv.PutAsync(at.App + "/a", "new"), Put),
        Library((kv, at, _) => kv.PutSecretAsync(at.App + "/d", "new"), PutSecret),
        Library((kv, at, _) => kv.TryCreateAsync(at.App + "/d", "new"), Create),
        Library((kv, at, _) => kv.TryUpdateAsync(at.App + "/a", "new", at.Deployed), PutIfUnchanged),
        Library((kv, at, _) => kv.DeleteAsync(at.App + "/a"), Remove),
        Library((kv, at, _) => kv.DeletePrefixAsync(at.App + "/"), RemoveFolder),
        Library((kv, at, options) => kv.SyncPrefixAsync(at.App + "/", Values(), options), Sync),
        Library((kv, at, options) => kv.CopyPrefixAsync(at.App + "/", at.Copy + "/", options), CopyEach),
        Library((kv, at, options) => kv.RenamePrefixAsync(at.App + "/", at.Copy + "/", options), MoveFolder),
        Library((kv, at, options) => kv.RestorePrefixAsync(at.App + "/", at.Past, options), Restore),
        Library(async (kv, at, options) => await kv.UndoAsync(await NewestAsync(kv, at), options), Undo),
        Library(
            (kv, at, _) => kv.Transaction().If(KvCondition.Unchanged(at.App + "/a", at.Deployed))
                .Delete(at.App + "/a").CommitAsync(),
            RemoveIfUnchanged),
        Library((kv, at, _) => kv.LockAsync(at.FreeLock), OwnKeysOnly),
        Library((kv, at, _) => kv.TryLockAsync(at.FreeLock, Hour), OwnKeysOnly),
        Library((kv, at, _) => kv.AcquireLockAsync(at.FreeLock, new()), OwnKeysOnly),
        Library((kv, at, _) => kv.LockForOwnerAsync(at.FreeLock, Scene.LockOwner, Hour), OwnKeysOnly),
        Library((kv, at, _) => kv.ResumeLockAsync(at.OwnedLock, Scene.LockOwner, 2 * Hour), OwnKeysOnly),
        Library((kv, at, _) => kv.UnlockAsync(at.OwnedLock, Scene.LockOwner), OwnKeysOnly),
        Library((kv, at, _) => kv.CampaignAsync(at.FreeLock, "me"), OwnKeysOnly),

        Console(at => new { Action = "Write", Key = InApp(at, "d"), Value = Bytes("new") }, Create),
        Console(
            at => new { Action = "Write", Key = InApp(at, "d"), Value = Bytes("new"), SecretType = "text" },
            Create with { Apply = keys => keys.ContainsKey("app/d") ? null : PutSecret.Apply(keys) }),
        Console(
            at => new { Action = "Write", Key = InApp(at, "a"), ModRevision = at.Deployed },
            RemoveIfUnchanged),
        Console(at => new { Action = "Delete", Key = InApp(at) }, RemoveReviewedFolder),
        Console(at => new { Action = "Copy", Key = InApp(at, "a"), Target = InCopy(at, "a") }, Copy),
        Console(
            at => new { Action = "Copy", Key = InApp(at), Target = InCopy(at), IsFolder = true },
            CopyEach),
        Console(at => new { Action = "Rename", Key = InApp(at, "a"), Target = InCopy(at, "a") }, Move),
        Console(
            at => new { Action = "Rename", Key = InApp(at), Target = InCopy(at), IsFolder = true },
            MoveFolder),
        Console(at => new { Action = "Restore", Key = InApp(at), Revision = at.Past }, Restore),
        Console(at => new { Action = "Undo", Key = InApp(at), Revision = at.Deployed }, Undo),
        Console(at => new { Action = "Import", Rows = ImportedRows(at) }, Import),
    ];

    private static ScriptRow Module(string script, Effect effect) => new("module", script, effect);

    private static ScriptRow Drive(string script, Effect effect) => new("drive", script, effect);

    private static LibraryRow Library(
        Func<IKvClient, Scene, KvChangeOptions, Task> call, Effect effect,
        [CallerArgumentExpression(nameof(call))] string text = "") => new(text, effect, call);

    private static ConsoleRow Console(
        Func<Scene, object> order, Effect effect,
        [CallerArgumentExpression(nameof(order))] string text = "") => new(text, effect, order);

    private static Row Streaming(Row row) => row with { Streams = true };

    private static Row Unlinked(Row row) => row with { Streams = true, MayBeUnlinked = true };

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static byte[] InApp(Scene scene, string name = "") => Bytes($"{scene.App}/{name}");

    private static byte[] InCopy(Scene scene, string name = "") => Bytes($"{scene.Copy}/{name}");

    private static Dictionary<string, KvValue> Values() =>
        Scene.Settings.ToDictionary(one => one.Key, KvValue (one) => one.Value);

    private static IEnumerable<object> ImportedRows(Scene scene) =>
        Scene.Settings.Select(one => new { Key = InApp(scene, one.Key), Value = Bytes(one.Value) });

    private static ValueTask<KvChangeSet> NewestAsync(IKvClient client, Scene scene) =>
        client.GetChangesAsync(scene.App + "/").FirstAsync();
}
