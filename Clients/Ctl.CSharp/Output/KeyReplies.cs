using Kv.Common.Protos;

namespace Kv.Ctl.Output;

internal static class KeyReplies
{
    public static Reply Of(RangeResponse response, bool hasKeys = true) => Reply.Of(
        response, response.Header, output => Pairs(output, response.Kvs, hasKeys), fields =>
        {
            fields.Pairs("", response.Kvs);
            fields.Field("More", response.More);
            fields.Field("Count", response.Count);
        });

    public static Reply Of(PutResponse response) => Reply.Of(
        response, response.Header, output =>
        {
            output.Line("OK", Color.Green);
            Pairs(output, response.PrevKv is null ? [] : [response.PrevKv]);
        }, fields => fields.Pairs("Prev", response.PrevKv));

    public static Reply Of(DeleteRangeResponse response) => Reply.Of(
        response, response.Header, output =>
        {
            output.Line($"{response.Deleted}");
            Pairs(output, response.PrevKvs);
        }, fields =>
        {
            fields.Field("Deleted", response.Deleted);
            fields.Pairs("Prev", response.PrevKvs);
        });

    public static Reply Of(TxnResponse response)
    {
        var parts = response.Responses.Select(Of).ToList();
        return Reply.Of(
            response, response.Header, output =>
            {
                output.Line(response.Succeeded ? "SUCCESS" : "FAILURE", response.Succeeded ? Color.Green : Color.Yellow);
                foreach (var part in parts)
                {
                    output.Line();
                    part.Simple(output);
                }
            }, fields =>
            {
                fields.Field("Succeeded", response.Succeeded);
                foreach (var part in parts)
                {
                    part.Fields!(fields);
                }
            });
    }

    private static Reply Of(ResponseOp response) => response.ResponseCase switch
    {
        ResponseOp.ResponseOneofCase.ResponsePut => Of(response.ResponsePut),
        ResponseOp.ResponseOneofCase.ResponseDeleteRange => Of(response.ResponseDeleteRange),
        ResponseOp.ResponseOneofCase.ResponseTxn => Of(response.ResponseTxn),
        _ => Of(response.ResponseRange),
    };

    public static void Pairs(Out output, IEnumerable<KeyValue> pairs, bool hasKeys = true)
    {
        foreach (var pair in pairs)
        {
            if (hasKeys)
            {
                output.Key(pair.Key);
                output.Line();
            }

            output.Bytes(pair.Value);
            output.Line();
        }
    }
}
