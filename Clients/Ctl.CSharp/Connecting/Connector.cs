using System.Net.Sockets;
using System.Security.Authentication;

namespace Kv.Ctl.Connecting;

/// <summary>Opens the library's connections with the messages and exit codes of a command.</summary>
internal static class Connector
{
    /// <summary>Creates a connection, and logs in if there is a user.</summary>
    /// <exception cref="CtlException">The login failed, or a setting is invalid.</exception>
    public static async Task<Connection> OpenAsync(ClientSettings settings)
    {
        var connection = Create(settings, isQuiet: false);
        try
        {
            await LogInAsync(connection);
            return connection;
        }
        catch (CtlException)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Creates a connection, and contacts no member yet.</summary>
    /// <param name="isQuiet">Whether to omit the notices that would repeat throughout an outage.</param>
    /// <exception cref="CtlException">A setting is invalid.</exception>
    public static Connection Create(ClientSettings settings, bool isQuiet)
    {
        var reporting = settings with { Logger = new Warnings(), OnSlowDial = isQuiet ? null : Notify };
        return CtlException.Parse(() => new Connection(reporting));

        void Notify(Endpoint endpoint) => Console.Error.WriteLine(
            $"{endpoint.Text} does not respond; trying for {settings.DialTimeout.TotalSeconds:0.#} s "
            + "(--dial-timeout)");
    }

    /// <summary>Logs in if there is a user.</summary>
    /// <exception cref="CtlException">The login failed. The inner exception has the cause.</exception>
    public static async Task LogInAsync(Connection connection)
    {
        try
        {
            if (connection.Settings.LogsIn)
            {
                await connection.ConnectAsync();
            }
        }
        catch (KvException problem)
        {
            throw new CtlException(ExitCode.BadConnection, problem.Message, problem);
        }
    }

    /// <summary>Asks all endpoints of a profile for a successor of its cluster. A command that connects to
    /// each endpoint separately calls this first, or it would also act on a replaced cluster.</summary>
    /// <exception cref="CtlException">A setting is invalid.</exception>
    public static async Task FindClusterAsync(ClientSettings settings)
    {
        if (settings is { Cluster.IsSurveyed: false, Endpoints.Count: > 1 })
        {
            using var connection = CtlException.Parse(() => new Connection(settings));
            // The command reports the failure of each endpoint.
            await connection.Core.Members.SearchAsync();
        }
    }

    /// <summary>Creates a client for the HTTP APIs. Its requests have no time limit.</summary>
    /// <exception cref="CtlException">A certificate file is invalid.</exception>
    public static HttpClient CreateHttpClient(ClientSettings settings, Endpoint endpoint)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectTimeout = settings.DialTimeout > TimeSpan.Zero ? settings.DialTimeout : Timeout.InfiniteTimeSpan,
            // A redirect may lead to another host.
            ConnectCallback = async (context, stop) => new NetworkStream(await (endpoint.SocketPath is null
                ? Sockets.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, stop)
                : Sockets.ConnectAsync(endpoint, stop)), ownsSocket: true),
            // Without a reason, .NET would only report that a callback has refused the certificate.
            SslOptions = CtlException.Parse(() => ClientTls.Read(
                settings,
                (_, _, errors) => throw new AuthenticationException($"the certificate is invalid: {errors}"))),
        };
        return new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Call this before a request that contains a user's new password.</summary>
    /// <exception cref="CtlException">The password would cross the network unencrypted.</exception>
    public static void RequirePrivate(ClientSettings settings) => CtlException.Parse(() =>
    {
        settings.RequirePrivate(settings.ParseEndpoints(), "the new password");
        return true;
    });
}
