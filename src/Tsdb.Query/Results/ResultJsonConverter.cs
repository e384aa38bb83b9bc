using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using Tsdb.Model.Labels;

namespace Tsdb.Query.Results;

/// <summary>
/// Serializes a <see cref="QueryResult"/> or a <see cref="ResultSeries"/>, following the caller's options. Both types name it, so it needs no registration.
/// </summary>
/// <remarks>
/// Without it the serializer treats a series as a collection and drops its labels. A series is written as <c>{"Labels":[…],"Points":[…]}</c>;
/// <c>Scalar</c> and <c>Text</c> are null in results of another kind. Deserialization is not supported.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class ResultJsonConverter : JsonConverterFactory
{
    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(QueryResult) || typeToConvert == typeof(ResultSeries);

    /// <inheritdoc/>
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options)
    {
        // Generated metadata, because reflection is disabled in trimmed and native programs.
        var generated = new JsonSerializerOptions(options) { TypeInfoResolver = Metadata.Default };
        return typeToConvert == typeof(QueryResult)
            ? new Projection<QueryResult, ResultJson>(Project, generated)
            : new Projection<ResultSeries, SeriesJson>(Project, generated);
    }

    private static SeriesJson Project(ResultSeries series) => new(series.Labels, series);

    private static ResultJson Project(QueryResult result) => new(
        result.Kind,
        result.StepCount,
        result.Kind == QueryResultKind.Scalar ? result.Scalar : null,
        result.Kind == QueryResultKind.String ? result.Text : null,
        result.Series.Select(Project),
        result.IsTruncated,
        result.Warnings,
        result.Infos);

    private sealed record SeriesJson(LabelSet Labels, IEnumerable<ResultPoint> Points);

    private sealed record ResultJson(
        QueryResultKind Kind,
        int StepCount,
        [property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double? Scalar,
        string? Text,
        IEnumerable<SeriesJson> Series,
        bool IsTruncated,
        IReadOnlyList<string> Warnings,
        IReadOnlyList<string> Infos);

    [JsonSerializable(typeof(ResultJson))]
    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    private sealed partial class Metadata : JsonSerializerContext;

    private sealed class Projection<T, TJson>(Func<T, TJson> project, JsonSerializerOptions generated) : JsonConverter<T>
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException($"A {typeof(T).Name} cannot be deserialized; deserialize its JSON into a type of your own.");

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, project(value), generated.GetTypeInfo<TJson>());
    }
}
