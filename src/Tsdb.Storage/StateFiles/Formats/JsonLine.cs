using System.Text.Json;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>Serializes a token or tenant as one line of JSON, the form in which nodes exchange it.</summary>
internal static class JsonLine
{
    public static string Write(Action<Utf8JsonWriter> write)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            write(json);
        }

        return System.Text.Encoding.UTF8.GetString(stream.ToArray());
    }

    /// <summary>Parses a line.</summary>
    /// <exception cref="FormatException">The line is malformed.</exception>
    public static T Read<T>(string text, Func<JsonElement, T> read)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            return read(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException(error.Message, error);
        }
    }
}
