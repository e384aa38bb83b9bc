namespace Tsdb.Ingest.RemoteWrite;

/// <summary>What one series of a message holds.</summary>
/// <param name="Samples">The number of samples, including histograms.</param>
/// <param name="Histograms">The number of histograms.</param>
/// <param name="Exemplars">The number of exemplars.</param>
/// <param name="OldestMs">The oldest timestamp that is no outlier; <see cref="long.MaxValue"/> if there is none.</param>
/// <param name="NewestMs">The newest such timestamp; <see cref="long.MinValue"/> if there is none.</param>
internal readonly record struct SeriesContent(int Samples, int Histograms, int Exemplars, long OldestMs, long NewestMs);
