using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Tsdb.AspNetCore.Json;

/// <summary>A time that is serialized in UTC with a fixed number of decimals: <c>2026-01-31T12:00:00.250Z</c>.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record Rfc3339Time(DateTimeOffset Value, int Decimals = 0)
{
    internal sealed class Converter : JsonConverter<Rfc3339Time>
    {
        public override Rfc3339Time Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetDateTimeOffset(), Math.Max(0, reader.GetString()!.Length - "2026-01-31T12:00:00.Z".Length));

        public override void Write(Utf8JsonWriter writer, Rfc3339Time value, JsonSerializerOptions options)
        {
            string fraction = value.Decimals > 0 ? "." + new string('f', value.Decimals) : "";
            writer.WriteStringValue(value.Value.UtcDateTime.ToString($"yyyy-MM-dd'T'HH:mm:ss{fraction}'Z'", CultureInfo.InvariantCulture));
        }
    }
}
