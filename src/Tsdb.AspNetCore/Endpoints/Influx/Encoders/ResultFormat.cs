using System.Globalization;
using Microsoft.Net.Http.Headers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Influx.Encoders;

/// <summary>The response format that a request to <c>/query</c> asks for. As in InfluxDB, invalid values fall back to a default.</summary>
/// <param name="ContentType">One of this type's constants.</param>
/// <param name="IsIndented">True for indented JSON.</param>
/// <param name="EpochUnitNs">The unit of integer times; null for the format's own representation.</param>
/// <param name="ChunkRows">The most rows of a document; null for a single document.</param>
internal sealed record ResultFormat(string ContentType, bool IsIndented, long? EpochUnitNs, int? ChunkRows)
{
    public const string Json = "application/json";
    public const string Csv = "text/csv";
    public const string MessagePack = "application/x-msgpack";
    public const int DefaultChunkRows = 10_000;

    public static ResultFormat Of(HttpContext context)
    {
        var parameters = RequestParameters.Of(context);
        bool hasChunkSize = int.TryParse(parameters.Find("chunk_size"), NumberStyles.None, CultureInfo.InvariantCulture, out int rows) && rows > 0;
        int chunkRows = hasChunkSize ? rows : DefaultChunkRows;
        return new ResultFormat(
            ContentTypeOf(context.Request),
            parameters.Find("pretty") == "true",
            UnitNsOf(parameters.Find("epoch")),
            parameters.Find("chunked") == "true" ? chunkRows : null);
    }

    public ResultEncoder CreateEncoder(JsonText output) => ContentType switch
    {
        Csv => new CsvEncoder(output),
        MessagePack => new MessagePackEncoder(output),
        _ => new JsonEncoder(output, IsIndented),
    };

    private static string ContentTypeOf(HttpRequest request)
    {
        if (request.Headers.Accept.Count == 0 || !MediaTypeHeaderValue.TryParseList(request.Headers.Accept, out IList<MediaTypeHeaderValue>? accepted))
        {
            return Json;
        }

        return accepted.Where(type => type.Quality != 0).OrderByDescending(type => type.Quality ?? 1)
            .Select(type => type.MediaType.Value switch
            {
                Csv or "application/csv" => Csv,
                MessagePack => MessagePack,
                Json or "*/*" => Json,
                _ => null,
            })
            .FirstOrDefault(type => type is not null) ?? Json;
    }

    private static long? UnitNsOf(string? epoch) => epoch switch
    {
        null => null,
        "u" => 1000,
        "ms" => Timestamps.NsPerMillisecond,
        "s" => Timestamps.NsPerSecond,
        "m" => 60 * Timestamps.NsPerSecond,
        "h" => 3600 * Timestamps.NsPerSecond,
        _ => 1,
    };
}
