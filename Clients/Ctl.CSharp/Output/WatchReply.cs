using Google.Protobuf;
using Kv.Common.Protos;

namespace Kv.Ctl.Output;

/// <summary>Replies with the changes that a watch reports.</summary>
internal static class WatchReply
{
    public static Reply Of(WatchResponse response) => new()
    {
        Simple = output =>
        {
            foreach (var change in response.Events)
            {
                output.Line(TypeOf(output, change));
                KeyReplies.Pairs(output, change.PrevKv is null ? [change.Kv] : [change.PrevKv, change.Kv]);
            }
        },
        Json = json => json.Object(() => json
            .Name("Header").Message(response.Header)
            .Name("Events").Value(response.Events)
            .Name("CompactRevision").Value(response.CompactRevision)
            .Name("Canceled").Value(response.Canceled)
            .Name("Created").Value(response.Created)),
        Fields = fields =>
        {
            fields.Header(response.Header);
            foreach (var change in response.Events)
            {
                fields.Field("Type", TypeOf(change));
                fields.Pairs("Prev", change.PrevKv);
                fields.Pairs("", change.Kv);
            }
        },
        Protobuf = output => output.Write(
            new WatchResponse(response) { WatchId = 0, CancelReason = "" }.ToByteArray()),
    };

    public static string TypeOf(Event change) => change.Type == Event.Types.EventType.Put ? "PUT" : "DELETE";

    public static string TypeOf(Out output, Event change) =>
        output.Paint(TypeOf(change), change.Type == Event.Types.EventType.Put ? Color.Green : Color.Red);
}
