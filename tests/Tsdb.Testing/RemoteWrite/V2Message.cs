using Google.Protobuf;
using Tsdb.Testing.RemoteWrite.V2;

namespace Tsdb.Testing.RemoteWrite;

/// <summary>Builds a remote write 2.0 message and its symbol table. Labels keep the given order.</summary>
public sealed class V2Message
{
    private readonly Request _request = new() { Symbols = { "" } };

    /// <summary>The underlying message, for fields that the builder does not cover.</summary>
    public Request Request => _request;

    /// <summary>The serialized message.</summary>
    public byte[] Bytes => _request.ToByteArray();

    /// <summary>The message serialized with the series before the symbols, which protobuf allows.</summary>
    public byte[] BytesWithSymbolsLast
    {
        get
        {
            var series = new Request();
            series.Timeseries.AddRange(_request.Timeseries);
            var symbols = new Request();
            symbols.Symbols.AddRange(_request.Symbols);
            return [.. series.ToByteArray(), .. symbols.ToByteArray()];
        }
    }

    /// <summary>Adds a series with one sample.</summary>
    public V2Message Series(long timestampMs, double value, params (string Name, string Value)[] labels) => Series([(timestampMs, value)], labels);

    /// <summary>Adds a series.</summary>
    public V2Message Series((long TimestampMs, double Value)[] samples, params (string Name, string Value)[] labels)
    {
        var series = new TimeSeries();
        foreach ((string name, string value) in labels)
        {
            series.LabelsRefs.Add(Symbol(name));
            series.LabelsRefs.Add(Symbol(value));
        }

        series.Samples.AddRange(samples.Select(sample => new Sample { Timestamp = sample.TimestampMs, Value = sample.Value }));
        _request.Timeseries.Add(series);
        return this;
    }

    /// <summary>Sets the metadata of the last added series.</summary>
    public V2Message Metadata(Metadata.Types.MetricType type, string help, string unit)
    {
        _request.Timeseries[^1].Metadata = new Metadata { Type = type, HelpRef = Symbol(help), UnitRef = Symbol(unit) };
        return this;
    }

    /// <summary>Returns the reference of a symbol, and adds the symbol if it is new.</summary>
    public uint Symbol(string text)
    {
        int index = _request.Symbols.IndexOf(text);
        if (index < 0)
        {
            index = _request.Symbols.Count;
            _request.Symbols.Add(text);
        }

        return (uint)index;
    }
}
