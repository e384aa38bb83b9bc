using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Embedded.JsonWriting;

namespace Tsdb.AspNetCore.Json;

/// <summary>A time that is serialized as Unix seconds, like <see cref="JsonText.Timestamp"/>.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record UnixTime(DateTimeOffset Value)
{
    internal sealed class Converter : JsonConverter<UnixTime>
    {
        public override UnixTime Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, UnixTime value, JsonSerializerOptions options)
        {
            Span<byte> text = stackalloc byte[JsonText.MaxTimestampLength];
            writer.WriteRawValue(text[..JsonText.FormatTimestamp(value.Value.ToUnixTimeMilliseconds(), text)]);
        }
    }
}
