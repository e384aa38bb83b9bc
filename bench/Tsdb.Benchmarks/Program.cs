using System.Reflection;
using BenchmarkDotNet.Configs;
using BenchmarkDotNet.Running;

// It compiles the engine again, which can take longer than the default of 2 minutes.
BenchmarkSwitcher.FromAssembly(Assembly.GetExecutingAssembly())
    .Run(args, ManualConfig.Create(DefaultConfig.Instance).WithBuildTimeout(TimeSpan.FromMinutes(15)));
