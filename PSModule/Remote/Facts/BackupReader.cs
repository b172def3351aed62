using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Remote;

/// <summary>Reads backups on one machine, with the keys and credentials of one backup.</summary>
internal sealed class BackupReader(IConsole console, Machine machine, BackupTarget secrets, string[] point)
    : IBackupReader
{
    public DataFacts Read(string address) => console.Await(machine.ReadBackupAsync(At(address), point));

    public BackupListing List(string address) => console.Await(machine.ListBackupAsync(At(address)));

    public (string[] Addresses, string? Problem) Neighbors(string address) =>
        console.Await(machine.FindNeighborsAsync(At(address)));

    private BackupTarget At(string address) => secrets with { Destination = address };
}
