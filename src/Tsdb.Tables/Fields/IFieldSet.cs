using Tsdb.Tables.Scanning;

namespace Tsdb.Tables.Fields;

/// <summary>The fields of some series, which can be read side by side.</summary>
internal interface IFieldSet
{
    IEnumerable<SourceSeries> Series { get; }

    bool Has(SourceSeries series, int column);

    /// <summary>Returns the reader of a field that a series has, valid until that field is opened again.</summary>
    FieldReader Open(SourceSeries series, int column);
}
