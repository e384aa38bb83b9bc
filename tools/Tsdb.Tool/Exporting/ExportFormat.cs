namespace Tsdb.Tool.Exporting;

/// <summary>What an export is written as.</summary>
internal enum ExportFormat : byte
{
    /// <summary>JSON lines that hold every sample bit for bit.</summary>
    Lossless,

    /// <summary>JSON lines as VictoriaMetrics imports them.</summary>
    VictoriaMetrics,

    /// <summary>Comma-separated values.</summary>
    Csv,
}
