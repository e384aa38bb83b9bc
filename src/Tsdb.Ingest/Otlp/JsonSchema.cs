namespace Tsdb.Ingest.Otlp;

/// <summary>The fields of a message by their names in JSON. Immutable once the static tables are built.</summary>
internal sealed class JsonSchema
{
    private static readonly JsonSchema AnyValue = new();

    private static readonly JsonSchema KeyValue = new JsonSchema().Add(1, "key", JsonKind.Text).Add(2, "value", JsonKind.Message, AnyValue);

    private static readonly JsonSchema Resource = new JsonSchema().Add(1, "attributes", JsonKind.Message, KeyValue);

    private static readonly JsonSchema Exemplar = new JsonSchema()
        .Add(7, "filtered_attributes", JsonKind.Message, KeyValue).Add(2, "time_unix_nano", JsonKind.Fixed64)
        .Add(3, "as_double", JsonKind.Double).Add(6, "as_int", JsonKind.SignedFixed64)
        .Add(4, "span_id", JsonKind.Hex).Add(5, "trace_id", JsonKind.Hex);

    private static readonly JsonSchema NumberPoint = new JsonSchema().AddCommon(attributes: 7, exemplars: 5, flags: 8)
        .Add(4, "as_double", JsonKind.Double).Add(6, "as_int", JsonKind.SignedFixed64);

    private static readonly JsonSchema HistogramPoint = new JsonSchema().AddCommon(attributes: 9, exemplars: 8, flags: 10)
        .Add(4, "count", JsonKind.Fixed64).Add(5, "sum", JsonKind.Double)
        .Add(6, "bucket_counts", JsonKind.Fixed64).Add(7, "explicit_bounds", JsonKind.Double);

    private static readonly JsonSchema Buckets = new JsonSchema().Add(1, "offset", JsonKind.Signed).Add(2, "bucket_counts", JsonKind.Integer);

    private static readonly JsonSchema ExponentialPoint = new JsonSchema().AddCommon(attributes: 1, exemplars: 11, flags: 10)
        .Add(4, "count", JsonKind.Fixed64).Add(5, "sum", JsonKind.Double).Add(6, "scale", JsonKind.Signed).Add(7, "zero_count", JsonKind.Fixed64)
        .Add(8, "positive", JsonKind.Message, Buckets).Add(9, "negative", JsonKind.Message, Buckets);

    private static readonly JsonSchema Quantile = new JsonSchema().Add(1, "quantile", JsonKind.Double).Add(2, "value", JsonKind.Double);

    private static readonly JsonSchema SummaryPoint = new JsonSchema().AddCommon(attributes: 7, exemplars: null, flags: 8)
        .Add(4, "count", JsonKind.Fixed64).Add(5, "sum", JsonKind.Double).Add(6, "quantile_values", JsonKind.Message, Quantile);

    private static readonly JsonSchema Metric = new JsonSchema()
        .Add(1, "name", JsonKind.Text).Add(2, "description", JsonKind.Text).Add(3, "unit", JsonKind.Text)
        .Add(5, "gauge", JsonKind.Message, DataOf(NumberPoint))
        .Add(7, "sum", JsonKind.Message, DataOf(NumberPoint).Add(3, "is_monotonic", JsonKind.Integer))
        .Add(9, "histogram", JsonKind.Message, DataOf(HistogramPoint))
        .Add(10, "exponential_histogram", JsonKind.Message, DataOf(ExponentialPoint))
        .Add(11, "summary", JsonKind.Message, DataOf(SummaryPoint));

    private static readonly JsonSchema Scope = new JsonSchema()
        .Add(1, "name", JsonKind.Text).Add(2, "version", JsonKind.Text).Add(3, "attributes", JsonKind.Message, KeyValue);

    private static readonly JsonSchema ScopeMetrics = new JsonSchema()
        .Add(1, "scope", JsonKind.Message, Scope).Add(2, "metrics", JsonKind.Message, Metric).Add(3, "schema_url", JsonKind.Text);

    private static readonly JsonSchema ResourceMetrics = new JsonSchema()
        .Add(1, "resource", JsonKind.Message, Resource).Add(2, "scope_metrics", JsonKind.Message, ScopeMetrics);

    private readonly Dictionary<string, JsonField> _fields = [];

    static JsonSchema() => AnyValue
        .Add(1, "string_value", JsonKind.Text).Add(2, "bool_value", JsonKind.Integer).Add(3, "int_value", JsonKind.Int64)
        .Add(4, "double_value", JsonKind.Double).Add(5, "array_value", JsonKind.Message, new JsonSchema().Add(1, "values", JsonKind.Message, AnyValue))
        .Add(6, "kvlist_value", JsonKind.Message, new JsonSchema().Add(1, "values", JsonKind.Message, KeyValue)).Add(7, "bytes_value", JsonKind.Base64);

    /// <summary>The message ExportMetricsServiceRequest, with the fields that are read.</summary>
    public static JsonSchema Request { get; } = new JsonSchema().Add(1, "resource_metrics", JsonKind.Message, ResourceMetrics);

    /// <summary>Finds a field by its camelCase or protobuf name; returns null for an unknown name.</summary>
    public JsonField? Find(string name) => _fields.GetValueOrDefault(name);

    private static JsonSchema DataOf(JsonSchema point) => new JsonSchema()
        .Add(1, "data_points", JsonKind.Message, point).Add(2, "aggregation_temporality", JsonKind.Temporality);

    private JsonSchema AddCommon(uint attributes, uint? exemplars, uint flags)
    {
        Add(attributes, "attributes", JsonKind.Message, KeyValue).Add(flags, "flags", JsonKind.Integer);
        Add(2, "start_time_unix_nano", JsonKind.Fixed64).Add(3, "time_unix_nano", JsonKind.Fixed64);
        return exemplars is { } number ? Add(number, "exemplars", JsonKind.Message, Exemplar) : this;
    }

    private JsonSchema Add(uint number, string name, JsonKind kind, JsonSchema? message = null)
    {
        string[] words = name.Split('_');
        var field = new JsonField(number, kind, message);
        _fields[name] = field;
        _fields[words[0] + string.Concat(words.Skip(1).Select(word => char.ToUpperInvariant(word[0]) + word[1..]))] = field;
        return this;
    }
}
