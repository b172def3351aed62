using Google.Protobuf;
using Kv.Common.Protos;

namespace Kv.Ctl.Output;

/// <summary>The format "fields": a name and a value on each line.</summary>
internal sealed class FieldsOut(Out output)
{
    private bool HasHexIds => output is { IsHex: true, Is36: true };

    /// <summary>For fields that only etcdctl 3.6 prints; null in the output of 3.5.</summary>
    public FieldsOut? Only36 => output.Is36 ? this : null;

    public void Header(ResponseHeader header)
    {
        Id("ClusterID", header.ClusterId);
        Id("MemberID", header.MemberId);
        if (header.Revision > 0 || !output.Is36)
        {
            Field("Revision", header.Revision);
        }

        Field("RaftTerm", header.RaftTerm);
    }

    public void Pairs(string prefix, params IEnumerable<KeyValue?> pairs)
    {
        foreach (var pair in pairs.OfType<KeyValue>())
        {
            Quoted($"{prefix}Key", pair.Key);
            Field($"{prefix}CreateRevision", pair.CreateRevision);
            Field($"{prefix}ModRevision", pair.ModRevision);
            Field($"{prefix}Version", pair.Version);
            Quoted($"{prefix}Value", pair.Value);
            Lease($"{prefix}Lease", pair.Lease);
        }
    }

    /// <summary>Writes the id of a cluster or member.</summary>
    public void Id(string name, ulong id) => Field(name, HasHexIds ? $"{id:x}" : id);

    public void Lease(string name, long id) => Field(name, HasHexIds ? $"{id:x16}" : id);

    public void Field(string name, object value) =>
        output.Line($"\"{name}\" : {(value is bool isTrue ? isTrue ? "true" : "false" : value)}");

    public void Quoted(string name, params IEnumerable<string> values) =>
        output.Lines(values.Select(value => $"\"{name}\" : {GoText.Quote(value)}"));

    public void Quoted(string name, ByteString value) => Field(name, GoText.Quote(value.Span));

    public void Blank() => output.Line();
}
