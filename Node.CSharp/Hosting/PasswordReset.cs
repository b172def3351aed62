using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage;
using Kv.Node.V2.Auth;

namespace Kv.Node.Hosting;

/// <summary>Sets the root password saved by <c>kvnode reset-password</c>, before the node serves clients.</summary>
internal static class PasswordReset
{
    /// <summary>Sets the password in the whole cluster, if a new one was saved. Failures are logged, and do not prevent the node
    /// from serving.</summary>
    /// <exception cref="StorageException">The file cannot be read or removed.</exception>
    public static async Task CompleteAsync(ReplicatedStore store, NodeOptions options, ILogger logger, CancellationToken stop)
    {
        // Deleting the file cannot be postponed: after a crash, it would undo a later change of the password.
        var disk = new PhysicalDisk { Retries = new InUsePolicy(logger, stop).Retries };
        var pending = new Markers(disk, options).RootPassword;
        if (pending.Read() is not { } hash)
        {
            return;
        }

        if (await TrySetAsync(store, options, hash, logger, stop))
        {
            pending.Remove();
        }
    }

    /// <returns>False if the next start must retry.</returns>
    private static async Task<bool> TrySetAsync(
        ReplicatedStore store, NodeOptions options, string hash, ILogger logger, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                var isSet = options.EnableV2
                    && await new V2AuthStore(store).ChangeUserAsync(V2User.RootName, user => user with { PasswordHash = hash }, stop) is not null;
                switch ((await store.ReadAsync(stop)).Auth.FindUser(Names.RootUser))
                {
                    case { HasPassword: true }:
                        var change = Command.NewAuth(AuthChange.NewUserPassword(Names.RootUser, hash));
                        StoreErrors.ThrowIfAny((await store.ProposeOwnAsync(change, stop)).Error);
                        break;
                    case null when isSet:
                        break;
                    case null:
                        logger.PasswordNotReset("there is no user root");
                        return true;
                    default:
                        logger.PasswordNotReset(
                            "root has no password, and logs in with a client certificate whose common name is root; \"kvnode certificate\" creates one");
                        return true;
                }

                logger.PasswordReset();
                return true;
            }
            catch (EtcdException error) when (IsLasting(error))
            {
                logger.PasswordNotReset($"{error.Message}; the next start will try again");
                return false;
            }
            catch (EtcdException) when (!store.IsStopped)
            {
                await Task.Delay(options.HeartbeatInterval, stop);
            }
        }
    }

    /// <summary>True for a full disk, and for members of etcd 3.4, which require passwords in plain text.</summary>
    private static bool IsLasting(EtcdException error) =>
        error.Message == EtcdErrors.NoSpace.Message || error.Message == EtcdErrors.NotCapable.Message;
}
