// Windows PowerShell also compiles this file, so it is limited to C# 5.
using System;
using System.Collections.Generic;
using System.IO;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;

/// <summary>A load balancer on the loopback address that passes each connection to the next target.</summary>
public sealed class SpecBalancer : IDisposable
{
    private readonly TcpListener _listener = new TcpListener(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _clients = new List<TcpClient>();
    private string[] _targets;
    private int _next;

    public SpecBalancer(string target)
    {
        _targets = new[] { target };
        _listener.Start();
        Url = "http://" + _listener.LocalEndpoint;
        Task.Run(new Func<Task>(AcceptAsync));
    }

    public string Url { get; private set; }

    /// <summary>Closes all connections, and passes later ones to these URLs in turn.</summary>
    public void LeadTo(string[] targets)
    {
        lock (_clients)
        {
            _clients.ForEach(client => client.Close());
            _clients.Clear();
            _targets = targets;
            _next = 0;
        }
    }

    /// <summary>Passes the next connection to the first target.</summary>
    public void Rewind()
    {
        lock (_clients)
        {
            _next = 0;
        }
    }

    public void Dispose()
    {
        _listener.Stop();
        LeadTo(_targets);
    }

    private static async Task RelayAsync(TcpClient client, Uri target)
    {
        using (client)
        using (var server = new TcpClient())
        {
            await server.ConnectAsync(IPAddress.Loopback, target.Port);
            Stream near = client.GetStream(), far = server.GetStream();
            await Task.WhenAny(near.CopyToAsync(far), far.CopyToAsync(near));
        }
    }

    /// <summary>Ends with an exception when the listener stops.</summary>
    private async Task AcceptAsync()
    {
        var relays = new List<Task>();
        while (true)
        {
            var client = await _listener.AcceptTcpClientAsync();
            lock (_clients)
            {
                _clients.Add(client);
                relays.Add(RelayAsync(client, new Uri(_targets[_next++ % _targets.Length])));
            }
        }
    }
}
