using System.Globalization;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Duplicates;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>Reads what a request with lines says about rows with equal keys.</summary>
internal static class DuplicatesParameter
{
    /// <exception cref="RequestException">The value is invalid.</exception>
    public static RuleChoice Read(HttpRequest request)
    {
        string? text = request.Query[RuleChoice.Parameter];
        return RuleChoice.Parse(text) ?? throw RequestException.InvalidParameter(RuleChoice.Parameter, $"expected {RuleChoice.Spellings}, got \"{text}\"");
    }

    /// <exception cref="RequestException">The value is invalid.</exception>
    public static ulong? ReadBatchId(HttpRequest request) => (string?)request.Query[BatchId.Parameter] switch
    {
        null or "" => null,
        var text when ulong.TryParse(text, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong id) => id,
        var text => throw RequestException.InvalidParameter(BatchId.Parameter, $"expected up to 16 hexadecimal digits, got \"{text}\""),
    };
}
