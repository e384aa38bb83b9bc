namespace Tsdb.Ingest.Otlp;

/// <summary>Identifies an OTLP metric stream by hashes of its parts, none of which depends on the order of attributes.</summary>
/// <remarks>Several streams can map to one series, because labels omit most of the resource and the scope, and names are escaped.</remarks>
/// <param name="Resource">Hash of the resource attributes. Odd if they include a service name or instance id.</param>
/// <param name="Point">Hash of the metric's name, unit and kind, and of the point's attributes.</param>
/// <param name="Scope">Hash of the instrumentation scope.</param>
internal readonly record struct StreamId(uint Resource, uint Point, uint Scope)
{
    /// <summary>True if the resource gives its series a <c>job</c> or <c>instance</c> label.</summary>
    public bool HasService => (Resource & 1) != 0;

    /// <summary>Names its resource and scope in a label. Stored series depend on it, so those hashes must never change.</summary>
    public string Sender => $"{Resource:x8}{Scope:x8}";
}
