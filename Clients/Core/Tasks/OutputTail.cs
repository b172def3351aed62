using System.Text;

namespace Kv.Client.Core.Tasks;

/// <summary>The end of the error output of a run. Any thread may add to it.</summary>
internal sealed class OutputTail
{
    public const int BytesMax = 4 << 10;

    private readonly Queue<byte> _bytes = new();

    public void Add(byte[] buffer, int count)
    {
        lock (_bytes)
        {
            for (var at = Math.Max(0, count - BytesMax); at < count; at++)
            {
                if (_bytes.Count == BytesMax)
                {
                    _bytes.Dequeue();
                }

                _bytes.Enqueue(buffer[at]);
            }
        }
    }

    public void AddLine(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text + "\n");
        Add(bytes, bytes.Length);
    }

    /// <summary>Returns the bytes, without the rest of a UTF-8 character whose beginning was
    /// dropped.</summary>
    public byte[] ToArray()
    {
        lock (_bytes)
        {
            var isCut = _bytes.Count == BytesMax;
            return [.. _bytes.SkipWhile((one, at) => isCut && at < 3 && one is >= 0x80 and < 0xC0)];
        }
    }
}
