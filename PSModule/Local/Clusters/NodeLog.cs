// Follows a node's log file from the node's start on, to detect when it is ready, and to show the last lines if it fails.

using System;
using System.Collections.Generic;
using System.IO;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Local;

internal sealed class NodeLog
{
    private const string ReadyMark = "ready to serve client requests";
    private const string StartMark = "starting kvnode";
    private const string RemovalMark = "has been removed from the cluster, shutting down";
    private const int TailLines = 20;
    private const int TailBytes = 16 * 1024;

    private static readonly Regex Identity =
        new("member [0-9a-f]+ (?:of|of new|joins) cluster ([0-9a-f]+)", RegexOptions.CultureInvariant);

    private readonly string _path;
    private readonly Queue<string> _tail = new();
    private long _position;
    private bool _isRemoved;

    public NodeLog(string path)
    {
        _path = path;
        if (File.Exists(path))
        {
            // For a link, FileInfo returns the length of the link itself.
            using var file = Open(path);
            _position = file.Length;
        }
    }

    /// <summary>True once <see cref="Read"/> has found the line that reports readiness.</summary>
    public bool IsReady { get; private set; }

    public string Tail => string.Join(Environment.NewLine, _tail);

    /// <summary>True if the node's last run ended because it is no longer a member.</summary>
    public static bool EndsWithRemoval(string path)
    {
        try
        {
            var log = new NodeLog(path);
            log._position = Math.Max(0, log._position - TailBytes);
            log.Read();
            return log._isRemoved;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // An unreadable log must not keep the node from being listed.
            return false;
        }
    }

    /// <summary>Returns the cluster's id in a log line or in the report of a restore, or null.</summary>
    public static string? ClusterIdIn(string text) =>
        Identity.Match(text) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Returns the cluster's id at the node's last start, or null if it has never run. The log
    /// still has the id if the data is damaged or lost.</summary>
    public static string? LastClusterId(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var lines = new StreamReader(Open(path));
        string? id = null;
        while (lines.ReadLine() is { } line)
        {
            id = ClusterIdIn(line) ?? id;
        }

        return id;
    }

    /// <summary>Reads the lines written since the last call.</summary>
    public void Read()
    {
        if (!File.Exists(_path))
        {
            return;
        }

        using var file = Open(_path);
        using var added = new MemoryStream();
        file.Position = _position;
        file.CopyTo(added);
        // The next call reads an incomplete line again.
        var length = Array.LastIndexOf(added.ToArray(), (byte)'\n') + 1;
        _position += length;
        using var lines = new StringReader(Encoding.UTF8.GetString(added.GetBuffer(), 0, length));
        while (lines.ReadLine() is { } line)
        {
            IsReady |= line.Contains(ReadyMark);
            _isRemoved = line.Contains(RemovalMark) || (_isRemoved && !line.Contains(StartMark));
            _tail.Enqueue(line);
            if (_tail.Count > TailLines)
            {
                _tail.Dequeue();
            }
        }
    }

    private static FileStream Open(string path) =>
        new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
}
