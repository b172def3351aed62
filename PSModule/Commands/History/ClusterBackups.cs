using System;
using System.IO;
using Kv.Common.Options;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Remote;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>What a command with -AsOf knows about the backups of one connection.</summary>
/// <param name="connection">The connection.</param>
/// <param name="isDefault">Whether commands use that connection without -Connection.</param>
/// <param name="list">Requests the backups from a member.</param>
internal sealed class ClusterBackups(KvConnection connection, bool isDefault, Func<BackupListing[]?> list)
{
    private BackupListing[]? _timeline;

    public KvConnection Connection => connection;

    /// <summary>The backups, oldest first. Empty if the members do not list them for this user, so that the
    /// command reports its own failure.</summary>
    public BackupListing[] Timeline
    {
        get
        {
            try
            {
                return _timeline ??= list() ?? [];
            }
            catch (KvException)
            {
                return _timeline = [];
            }
        }
    }

    /// <summary>The key file that Enable-KvBackup has saved on this computer, or null.</summary>
    public string? SavedKeyFile => connection.ClusterName is { } name
        && ClusterProfile.IsName(name)
        && ClusterProfile.Home is not null
        && new ClusterRecord(name).BackupKeyFile is var path
        && File.Exists(path)
            ? path
            : null;

    public BackupAdvice AdviceFor(DateTime time, KeyRange? range) => new(Timeline, time)
    {
        Range = range,
        HasSavedKey = SavedKeyFile is not null,
        Connection = isDefault ? null : connection.ClusterName ?? string.Empty,
    };

    /// <summary>Returns the backups of a command's current connection, which it lists at most once.</summary>
    /// <param name="known">The previous result for this command.</param>
    public static ClusterBackups Of(KvConnectedCommandBase command, ClusterBackups? known) =>
        known?.Connection == command.Used
            ? known
            : new(command.Used, command.Used == KvSession.Current?.Default, () => List(command));

    public static BackupListing[]? List(KvConnectedCommandBase command) => command.Send(
        (client, call) => client.ListBackupsAsync(call), command.GivenTimeout ?? BackupListingCalls.Timeout);
}
