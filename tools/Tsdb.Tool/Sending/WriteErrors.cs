using System.Text.Json;

namespace Tsdb.Tool.Sending;

/// <summary>Parses the server's report of rejected lines.</summary>
internal static class WriteErrors
{
    /// <summary>Returns one message per rejected line, or the entire body if it has another format.</summary>
    /// <param name="body">The response body.</param>
    /// <param name="origin">Where the request's lines come from, if that is known.</param>
    public static IReadOnlyList<string> Describe(string body, ChunkOrigin? origin)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            if (document.RootElement.ValueKind == JsonValueKind.Object && document.RootElement.TryGetProperty("errors", out JsonElement errors))
            {
                return [.. errors.EnumerateArray().Select(error => DescribeOne(error, origin))];
            }

            if (document.RootElement.ValueKind == JsonValueKind.Object && document.RootElement.TryGetProperty("error", out JsonElement message))
            {
                body = OptionText.Of($"{message}");
            }
        }
        catch (JsonException)
        {
            // Not this server's format, so it is shown as is.
        }

        return [origin is null ? body.Trim() : $"{origin.File}, after line {origin.LinesBefore}: {body.Trim()}"];
    }

    private static string DescribeOne(JsonElement error, ChunkOrigin? origin)
    {
        long line = error.GetProperty("line").GetInt64();
        string reason = OptionText.Of(error.GetProperty("reason").GetString() ?? "");
        string? text = error.GetProperty("text").GetString();
        return origin?.Describe(line, reason, text) ?? $"line {line} of the request: {reason}: {text}";
    }
}
