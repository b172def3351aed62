using Google.Protobuf;

namespace Bench.Loads;

/// <summary>Reads the fields of a protobuf message in order. It allocates no memory, since there are hundreds of thousands of
/// responses per second.</summary>
internal ref struct Fields(ReadOnlySpan<byte> message)
{
    private ReadOnlySpan<byte> _rest = message;

    /// <summary>The number of the field.</summary>
    public int Field { get; private set; }

    /// <summary>The value of a numeric field.</summary>
    public long Number { get; private set; }

    /// <summary>The value of a field with bytes, text or a message.</summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    public bool Next()
    {
        if (_rest.IsEmpty)
        {
            return false;
        }

        var tag = ReadNumber();
        Field = (int)(tag >> 3);
        Number = ReadNumber();
        switch ((WireFormat.WireType)(tag & 7))
        {
            case WireFormat.WireType.Varint:
                return true;
            case WireFormat.WireType.LengthDelimited:
                Bytes = _rest[..(int)Number];
                _rest = _rest[(int)Number..];
                return true;
            default:
                throw new InvalidDataException($"field {Field} has a type that etcd's responses do not use");
        }
    }

    private long ReadNumber()
    {
        var number = 0L;
        for (var (at, shift) = (0, 0); ; shift += 7)
        {
            var next = _rest[at++];
            number |= (long)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                _rest = _rest[at..];
                return number;
            }
        }
    }
}
