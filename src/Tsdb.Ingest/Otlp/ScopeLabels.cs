using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>The labels <c>otel_scope_*</c> of an instrumentation scope, as Prometheus names them; none until one is read. Not thread-safe; reused.</summary>
internal sealed class ScopeLabels
{
    private readonly AttributeReader _reader = new();
    private readonly List<(byte[] Name, byte[] Value)> _labels = [];

    /// <summary>True if the scope read last is too large.</summary>
    public bool IsOverLimit { get; private set; }

    /// <summary>Reads a scope; false if it is malformed.</summary>
    /// <param name="scope">The scope.</param>
    /// <param name="names">Translates attribute names.</param>
    public bool TryRead(in ScopeMessage scope, ResourceLabels names)
    {
        _labels.Clear();
        if (_reader.Read(scope.Fields, ScopeMessage.AttributeTag) is not { } attributes)
        {
            return false;
        }

        IsOverLimit = _reader.IsOverLimit || scope.SchemaUrl.Length > OtlpLimits.MaxAttributeBytes;
        if (!IsOverLimit)
        {
            _labels.AddRange(attributes.Select(attribute => (names.LabelOf([.. "otel_scope_"u8, .. attribute.Name]), attribute.Value)));
            _labels.Add(([.. "otel_scope_name"u8], scope.Name.ToArray()));
            _labels.Add(([.. "otel_scope_version"u8], scope.Version.ToArray()));
            _labels.Add(([.. "otel_scope_schema_url"u8], scope.SchemaUrl.ToArray()));
            _labels.RemoveAll(static label => label.Value.Length == 0);
        }

        return true;
    }

    /// <summary>Adds the labels to those of a point. Name, version and schema URL take precedence over attributes of the same names.</summary>
    public void AddTo(LabelList labels)
    {
        foreach ((byte[] name, byte[] value) in _labels)
        {
            labels.Set(name, value);
        }
    }
}
