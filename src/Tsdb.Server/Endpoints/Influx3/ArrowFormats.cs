using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.Server.Endpoints.Influx3.Tables;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>The formats that only the server has.</summary>
internal static class ArrowFormats
{
    public static TableFormat Stream { get; } =
        new("arrow", "application/vnd.apache.arrow.stream", (response, layout, messages) => new ArrowTableWriter(response, layout, messages, isFlight: false));

    public static TableFormat Flight { get; } =
        new("flight", FlightErrorForm.ContentType, (response, layout, messages) => new ArrowTableWriter(response, layout, messages, isFlight: true));
}
