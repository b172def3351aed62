// scripts/dev/test-module.ps1 also compiles this file, as C# 5, because Windows PowerShell has no newer
// compiler.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;

namespace Harness
{
    /// <summary>Forwards the connections of a loopback port to one or more targets in turn, like a load
    /// balancer.</summary>
    public class Relay : IDisposable
    {
        private readonly TcpListener _listener;
        private readonly HashSet<TcpClient> _open = new HashSet<TcpClient>();
        private int[] _targets;
        private int _next;

        public Relay(string target)
            : this(Ports.FreeOne(), new Uri(target))
        {
        }

        public Relay(int port, Uri target)
        {
            _targets = new[] { target.Port };
            Url = target.Scheme + "://127.0.0.1:" + port;
            _listener = new TcpListener(IPAddress.Loopback, port);
            _listener.Start();
            Task.Run(new Func<Task>(AcceptAsync));
        }

        public string Url { get; private set; }

        /// <summary>The number of connections that it has accepted.</summary>
        public int Connections { get; private set; }

        /// <summary>Closes all connections, and forwards new ones to these URLs in turn.</summary>
        public void Redirect(params string[] targets)
        {
            lock (_open)
            {
                _targets = Array.ConvertAll(targets, target => new Uri(target).Port);
                Rewind();
                Reset();
            }
        }

        /// <summary>Forwards the next connection to the first target.</summary>
        public void Rewind()
        {
            lock (_open)
            {
                _next = 0;
            }
        }

        /// <summary>Closes all connections.</summary>
        public void Reset()
        {
            lock (_open)
            {
                _open.ToList().ForEach(Close);
            }
        }

        public void Dispose()
        {
            _listener.Stop();
            Reset();
            GC.SuppressFinalize(this);
        }

        /// <summary>Copies data in both directions. Both connections are closed when the task ends.</summary>
        /// <param name="number">Counts the connections from 1.</param>
        protected virtual Task ForwardAsync(TcpClient client, TcpClient server, int number)
        {
            NetworkStream near = client.GetStream(), far = server.GetStream();
            return Task.WhenAny(near.CopyToAsync(far), far.CopyToAsync(near));
        }

        protected bool IsOpen(TcpClient client)
        {
            lock (_open)
            {
                return _open.Contains(client);
            }
        }

        private void Close(TcpClient client)
        {
            lock (_open)
            {
                _open.Remove(client);
                client.Close();
            }
        }

        /// <summary>Ends with an exception when the listener stops.</summary>
        private async Task AcceptAsync()
        {
            while (true)
            {
                Start(await _listener.AcceptTcpClientAsync());
            }
        }

        /// <summary>A later redirect must close the connection, so it is listed together with the choice of
        /// its target.</summary>
        private void Start(TcpClient client)
        {
            lock (_open)
            {
                _open.Add(client);
                int target = _targets[_next++ % _targets.Length], number = ++Connections;
                Task.Run(() => ServeAsync(client, target, number));
            }
        }

        private async Task ServeAsync(TcpClient client, int target, int number)
        {
            try
            {
                using (var server = new TcpClient { NoDelay = true })
                {
                    client.NoDelay = true;
                    await server.ConnectAsync(IPAddress.Loopback, target);
                    await ForwardAsync(client, server, number);
                }
            }
            finally
            {
                Close(client);
            }
        }
    }
}
