// scripts/dev/test-module.ps1 also compiles this file, as C# 5, because Windows PowerShell has no newer
// compiler.
using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;

namespace Harness
{
    /// <summary>Free loopback ports for test servers. They are below the ranges of the module and of
    /// outgoing connections. A process reserves them in blocks, by listening on a block's first port until it
    /// exits, so no other suite gets the same ones.</summary>
    public static class Ports
    {
        // Browsers refuse to connect to port 10080.
        private const int First = 10100;
        private const int End = 21000;
        private const int BlockSize = 100;

        private static readonly List<TcpListener> Reservations = new List<TcpListener>();

        private static int _next = First;

        /// <summary>Returns ports that are currently free. A run never gets the same port twice.</summary>
        public static int[] Free(int count)
        {
            return Enumerable.Range(0, count).Select(_ => FreeOne()).ToArray();
        }

        public static int FreeOne()
        {
            lock (Reservations)
            {
                while (_next < End)
                {
                    if (_next % BlockSize == 0)
                    {
                        _next += TryReserve(_next) ? 1 : BlockSize;
                    }
                    else if (IsFree(_next++))
                    {
                        return _next - 1;
                    }
                }
            }

            throw new InvalidOperationException("all ports from " + First + " to " + End + " are used");
        }

        private static bool TryReserve(int port)
        {
            var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                Reservations.Add(listener);
                return true;
            }
            catch (SocketException)
            {
                listener.Stop();
                return false;
            }
        }

        /// <summary>Does not listen: a process that another test is starting could inherit the socket and
        /// block the port.</summary>
        private static bool IsFree(int port)
        {
            using (var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp))
            {
                try
                {
                    socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
                    return true;
                }
                catch (SocketException)
                {
                    return false;
                }
            }
        }
    }
}
