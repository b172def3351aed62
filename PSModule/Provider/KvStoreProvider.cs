using System;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Provider;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <summary>The provider KvStore, which shows the keys of a cluster as items of a drive. Slashes in keys separate folders. There
/// is no cache, so commands always show the current keys.</summary>
[CmdletProvider(ProviderName, ProviderCapabilities.ShouldProcess | ProviderCapabilities.Filter)]
[OutputType(typeof(KvKey), typeof(KvFolder), ProviderCmdlet = ProviderCmdlet.GetItem)]
[OutputType(typeof(KvKey), typeof(KvFolder), ProviderCmdlet = ProviderCmdlet.GetChildItem)]
public sealed partial class KvStoreProvider : NavigationCmdletProvider, IContentCmdletProvider, IDisposable
{
    /// <summary>The provider's name for New-PSDrive.</summary>
    public const string ProviderName = ItemPath.ProviderName;

    private readonly CancellationTokenSource _stop = new();
    private DriveCommand? _command;

    private DriveCommand Command => _command ??= DriveCommand.Of(DynamicParameters);

    private NameFilter Filters => new(Filter, Include, Exclude);

    /// <inheritdoc/>
    public void Dispose() => _stop.Cancel();

    /// <inheritdoc/>
    protected override object NewDriveDynamicParameters() => new NewDriveParameters();

    /// <summary>Uses the root as the prefix of all keys on the drive, such as /registry or app/. If the root
    /// is the path of a folder, such as kv:/app, PowerShell has resolved that path.</summary>
    protected override PSDriveInfo? NewDrive(PSDriveInfo drive)
    {
        if (drive is KvDrive own)
        {
            // PowerShell has resolved the root against the current location, which may be on another drive.
            return new KvDrive(own, KvPath.FromPrefix(own.Root), own.Connection);
        }

        KvDrive? made = null;
        Try(drive, () =>
        {
            var folder = ItemPath.IsToken(drive.Root) ? ItemPath.Parse(drive.Root) : null;
            var connection = (DynamicParameters as NewDriveParameters)?.Connection
                ?? PathConnection.Resolve(folder?.Token ?? string.Empty);
            made = new KvDrive(drive, folder?.Names ?? KvPath.FromPrefix(drive.Root), connection);
        });
        return made;
    }

    /// <inheritdoc/>
    protected override PSDriveInfo RemoveDrive(PSDriveInfo drive)
    {
        (drive as KvDrive)?.IsRemoved = true;
        return drive;
    }

    /// <summary>Only cancels, since it does not run on the pipeline thread.</summary>
    protected override void StopProcessing() => _stop.Cancel();

    /// <summary>Returns a path that means its item from any location.</summary>
    private static string Text(ItemPath path, KvDrive? drive) => drive is { IsRemoved: false }
        ? $"{drive.Name}:/{(path with { IsKeyOnly = false }).ToString().Substring(drive.RootPath.Length)}"
        : path.Qualified;

    /// <summary>PSDriveInfo is null for a piped item, and can be the drive of another argument.</summary>
    private KvDrive? DriveOf(ItemPath item)
    {
        var root = item.Root.ToString();
        return PSDriveInfo is KvDrive current && current.RootPath == root
            ? current
            : SessionState.Drive.GetAllForProvider(ProviderName).OfType<KvDrive>()
                .FirstOrDefault(drive => drive.RootPath == root);
    }

    /// <summary>Asks for confirmation, and names the whole key and the cluster.</summary>
    private bool ShouldProcess(ItemPath item, string action) => ShouldProcess(
        Printable.Text($"{item.Text} in {PathConnection.Resolve(item.Token)}"), Printable.Text(action));

    private T Send<T>(ItemPath item, Func<KvClient, KvCall, Task<T>> request)
    {
        var connection = PathConnection.Resolve(item.Token);
        KvSession.Current?.FlushWrites();
        var call = new KvCall(connection.OperationTimeout, _stop.Token)
        {
            Command = Command.RevisionsIn(connection.Client),
        };
        try
        {
            return request(connection.Client, call).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            throw new PipelineStoppedException();
        }
        finally
        {
            while (call.TryTakeNote(out var note))
            {
                note.Write(WriteVerbose, WriteDebug, WriteWarning);
            }
        }
    }

    /// <summary>Sends a read. A failure ends the script whatever -ErrorAction says, because the missing
    /// output would look like a missing key.</summary>
    private T Read<T>(ItemPath item, Func<KvClient, KvCall, Task<T>> request)
    {
        try
        {
            return Send(item, request);
        }
        catch (KvException failure)
        {
            EndScript(failure.ToErrorRecord(item.Text));
            throw;
        }
    }

    /// <summary>A provider's own exceptions end only the statement, so a script throws the error again. The
    /// trap keeps $ErrorActionPreference from suppressing it. PowerShell would wrap any other type of
    /// exception while it expands a wildcard to get the dynamic parameters of a command.</summary>
    private void EndScript(ErrorRecord error)
    {
        try
        {
            ThrowTerminatingError(error);
        }
        catch (ProviderInvocationException failure)
        {
            InvokeCommand.InvokeScript("trap { break } throw $args[0]", failure);
        }
    }

    /// <summary>Reports an error as if $ErrorActionPreference were Stop. That ends the script unless the
    /// command has -ErrorAction, even where PowerShell discards the provider's exceptions.</summary>
    private void StopAtError(ErrorRecord error) =>
        WithStopPreference("ErrorActionPreference", () => WriteError(error));

    private void WithStopPreference(string variable, Action write)
    {
        var before = SessionState.PSVariable.GetValue(variable);
        SessionState.PSVariable.Set(variable, ActionPreference.Stop);
        try
        {
            write();
        }
        finally
        {
            SessionState.PSVariable.Set(variable, before);
        }
    }

    private void With(string path, Action<ItemPath> act)
    {
        var item = ItemPath.Parse(path);
        Try(item.Text, () => act(item));
    }

    /// <summary>Runs a write of an item. A failure ends the script, because its next statement could build on
    /// the write.</summary>
    private void Change(string path, Action<ItemPath> write)
    {
        var item = ItemPath.Parse(path);
        try
        {
            // A claim that has been released since the read must not be written again.
            if (!item.MayBeOwn || (Row(item) is { } row && !OwnKeys.Contains(row)))
            {
                write(item);
            }
        }
        catch (KvException failure) when (failure.IsExpected)
        {
            WriteError(failure.ToErrorRecord(item.Text));
        }
        catch (KvException failure)
        {
            Fail(failure.ToErrorRecord(item.Text));
        }
    }

    /// <summary>Ends the script, unless the command or the function around it has -ErrorAction.</summary>
    private void Fail(ErrorRecord error)
    {
        if (SessionState.PSVariable.GetValue("PSCmdlet") is PSCmdlet function
            && function.MyInvocation.BoundParameters.ContainsKey("ErrorAction"))
        {
            WriteError(error);
            return;
        }

        var isStrict = SessionState.PSVariable.GetValue("ErrorActionPreference") is ActionPreference.Stop;
        StopAtError(isStrict ? error : ScriptEnd.Explain(error, ScriptEnd.WithErrorAction));
    }

    /// <summary>Runs an action on an item, and reports a failure as the error of this item.</summary>
    private void Try(object target, Action act)
    {
        try
        {
            act();
        }
        catch (KvException failure)
        {
            Fail(failure.ToErrorRecord(target));
        }
    }
}
