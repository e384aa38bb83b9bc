using System.Text.Json;

namespace Tsdb.Server.Access;

/// <summary>A token or a tenant as one line of JSON, which is how servers tell each other of it.</summary>
internal static class JsonLine
{
    /// <summary>Writes a line.</summary>
    public static string Write(Action<Utf8JsonWriter> write)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream))
        {
            write(json);
        }

        return System.Text.Encoding.UTF8.GetString(stream.ToArray());
    }

    /// <summary>Reads one.</summary>
    /// <exception cref="FormatException">It is not what is expected.</exception>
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
