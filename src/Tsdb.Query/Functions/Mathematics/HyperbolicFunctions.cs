namespace Tsdb.Query.Functions.Mathematics;

/// <summary>The hyperbolic functions and their inverses.</summary>
internal static class HyperbolicFunctions
{
    public static Function[] All { get; } =
    [
        MathFunctions.Of("sinh", MathFunctions.Apply<Sinh>),
        MathFunctions.Of("cosh", MathFunctions.Apply<Cosh>),
        MathFunctions.Of("tanh", MathFunctions.Apply<Tanh>),
        MathFunctions.Of("asinh", MathFunctions.Apply<Asinh>),
        MathFunctions.Of("acosh", MathFunctions.Apply<Acosh>),
        MathFunctions.Of("atanh", MathFunctions.Apply<Atanh>),
    ];

    /// <summary><c>sinh</c>.</summary>
    public readonly struct Sinh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Sinh(value);
    }

    /// <summary><c>cosh</c>.</summary>
    public readonly struct Cosh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Cosh(value);
    }

    /// <summary><c>tanh</c>.</summary>
    public readonly struct Tanh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Tanh(value);
    }

    /// <summary><c>asinh</c>.</summary>
    public readonly struct Asinh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Asinh(value);
    }

    /// <summary><c>acosh</c>.</summary>
    public readonly struct Acosh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Acosh(value);
    }

    /// <summary><c>atanh</c>.</summary>
    public readonly struct Atanh : IMathFunction
    {
        /// <inheritdoc/>
        public static double Apply(double value) => Math.Atanh(value);
    }
}
